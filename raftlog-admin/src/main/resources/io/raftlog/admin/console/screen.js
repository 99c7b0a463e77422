/** @file Lets any module redraw the page after it has changed some state. */
import { render } from "./lit-html.js";

/** @type {() => unknown} */
let page = () => "";

/** @param {() => unknown} template returns the whole page for the current state */
export function mount(template) {
  page = template;
}

/** Updates the parts of the page that have changed. Focus, selection and typed text are preserved. */
export function redraw() {
  render(page(), document.body);
}

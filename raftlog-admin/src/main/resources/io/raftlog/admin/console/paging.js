/** @file Paging buttons that keep the keyboard's focus. */
import { html } from "./lit-html.js";

/** The last paging button that was pressed, and the address that it led to. */
let pressed = { label: "", hash: "" };

/**
 * Uses aria-disabled, because a disabled button would lose the focus on the last page.
 * @param {string} label @param {boolean} isEnabled @param {() => void} turnPage
 */
export function pageButton(label, isEnabled, turnPage, text = label) {
  const press = () => {
    if (!isEnabled) return;
    turnPage();
    pressed = { label, hash: location.hash };
  };
  return html`<button aria-label=${label} aria-disabled=${!isEnabled} @click=${press}>${text}</button>`;
}

/** Returns the focus from the title to the paging button that opened the view, once the view has loaded. */
export function restorePagingFocus() {
  if (pressed.hash !== location.hash || !document.activeElement?.matches("h1")) return;
  [...document.querySelectorAll("button")].find((button) => button.ariaLabel === pressed.label)?.focus();
  pressed = { label: "", hash: "" };
}

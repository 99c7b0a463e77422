// Maven copies lit-html.js next to the console's modules. The npm package of the same version provides its types.
export { html, render } from "lit-html";

/** @file The small building blocks that the views share. */
/** @import { Tone } from "./types.js" */
import { html } from "./lit-html.js";

/** @param {unknown} title @param {unknown} subtitle @param {unknown} [actions] */
export function heading(title, subtitle, actions) {
  return html`<header>
    <div><h1 tabindex="-1">${title}</h1><p class="muted">${subtitle}</p></div>
    <div class="actions">${actions}</div>
  </header>`;
}

/** @param {string} title @param {unknown} content @param {unknown} [tools] */
export function card(title, content, tools) {
  return html`<section class="card" aria-label=${title}>
    <header><h2>${title}</h2><div class="actions">${tools}</div></header>
    ${content}
  </section>`;
}

/** @param {Record<string, unknown>} values by label */
export function figures(values) {
  return html`<dl class="figures">
    ${Object.entries(values).map(([label, value]) => html`<div class="card"><dt>${label}</dt><dd>${value}</dd></div>`)}
  </dl>`;
}

/** @param {Tone} tone @param {string} label */
export function badge(tone, label) {
  return html`<span class="badge ${tone}">${label}</span>`;
}

/** @param {Tone} tone @param {unknown} message nothing is shown if it is empty */
export function banner(tone, message) {
  return message ? html`<p class="banner ${tone}" role=${tone === "bad" ? "alert" : "status"}>${message}</p>` : "";
}

/**
 * Wraps a long key or name in a table, so that it does not push the other columns out of view.
 * @param {unknown} content
 */
export function bounded(content) {
  return html`<span class="bounded">${content}</span>`;
}

/** @param {string} message */
export function empty(message) {
  return html`<p class="empty">${message}</p>`;
}

/**
 * Returns a submit listener that passes on the value of the form's input, instead of sending the form.
 * @param {(value: string) => void} use
 */
export function onSubmit(use) {
  return (/** @type {SubmitEvent & {target: HTMLFormElement}} */ event) => {
    event.preventDefault();
    use(event.target.querySelector("input")?.value ?? "");
  };
}

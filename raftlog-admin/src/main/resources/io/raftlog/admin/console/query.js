/** @file Holds data that a view loads on demand. */
import { dateTimeInSeconds, messageOf } from "./format.js";
import { html } from "./lit-html.js";
import { restorePagingFocus } from "./paging.js";
import { redraw } from "./screen.js";
import { banner, empty } from "./widgets.js";

/** @template Value */
export class Query {
  /** @type {Value | undefined} */
  value;
  isLoading = false;
  #error = "";
  #loadedAt = 0;
  #latestLoad = 0;
  #load;

  /** @param {() => Promise<Value>} load */
  constructor(load) {
    this.#load = load;
    void this.refresh();
  }

  /** Loads the value again. The old value stays visible meanwhile, and after a failure. */
  refresh = async () => {
    const thisLoad = ++this.#latestLoad;
    this.isLoading = true;
    // Views are created while the page is being drawn, so the redraw has to wait.
    queueMicrotask(redraw);
    const [result] = await Promise.allSettled([this.#load()]);
    if (thisLoad !== this.#latestLoad) return;
    if (result.status === "fulfilled") {
      this.value = result.value;
      this.#loadedAt = Date.now();
    }
    this.#error = result.status === "rejected" ? messageOf(result.reason) : "";
    this.isLoading = false;
    redraw();
    restorePagingFocus();
  };

  /** @param {(value: Value) => unknown} template */
  render(template, progress = "Loading…") {
    const placeholder = this.isLoading ? empty(progress) : "";
    return html`${banner("bad", this.#error)}${this.value === undefined ? placeholder : template(this.value)}`;
  }

  refreshButton() {
    const age = this.#loadedAt > 0 ? `Read at ${dateTimeInSeconds(this.#loadedAt)}` : "";
    return html`<span class="muted">${this.isLoading ? "Reading…" : age}</span>
      <button @click=${this.refresh}>Refresh</button>`;
  }
}

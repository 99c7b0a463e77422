/** @file Tables, with optional expandable rows, filtering and paging. */
import { count } from "./format.js";
import { html } from "./lit-html.js";
import { redraw } from "./screen.js";
import { card, empty } from "./widgets.js";

/**
 * @template Row
 * @typedef {[title: string, cell: (row: Row) => unknown, style?: "number" | "nowrap" | "wide" | "clipped"]} Column
 */

/**
 * @template Row
 * @param {Row[]} rows @param {Column<Row>[]} columns
 * @param {(row: Row) => unknown} [details] returns the content to show below a row, if any
 */
export function table(rows, columns, details) {
  const body = rows.map((row) => {
    const expanded = details?.(row);
    return html`<tr>${columns.map(([, cell, style = "plain"]) => html`<td class=${style}>${cell(row)}</td>`)}</tr>
      ${expanded ? html`<tr class="details"><td colspan=${columns.length}>${expanded}</td></tr>` : ""}`;
  });
  return html`<div class="scroll"><table>
    <thead><tr>${columns.map(([title, , style]) => html`<th scope="col" class=${style}>${title}</th>`)}</tr></thead>
    <tbody>${body}</tbody>
  </table></div>`;
}

/** A card that shows one page of a long list, and remembers the user's filter and page. */
export class PagedCard {
  #filter = "";
  #page = 0;

  /** @param {string} title @param {string} emptyMessage */
  constructor(title, emptyMessage, pageSize = 25) {
    this.title = title;
    this.emptyMessage = emptyMessage;
    this.pageSize = pageSize;
  }

  /**
   * @template Row
   * @param {Row[]} rows @param {(row: Row) => string} textOf the text that the filter searches
   * @param {Column<Row>[]} columns
   */
  render(rows, textOf, columns) {
    if (rows.length === 0) return card(this.title, empty(this.emptyMessage));
    const wanted = this.#filter.trim().toLowerCase();
    const matches = rows.filter((row) => textOf(row).toLowerCase().includes(wanted));
    const lastPage = Math.max(0, Math.ceil(matches.length / this.pageSize) - 1);
    const page = Math.min(this.#page, lastPage);
    const first = page * this.pageSize;
    const shown = matches.slice(first, first + this.pageSize);
    const tools = html`
      <input type="search" placeholder="Filter" aria-label="Filter ${this.title.toLowerCase()}" .value=${this.#filter}
        @input=${(/** @type {{target: HTMLInputElement}} */ event) => this.#show(0, event.target.value)}>
      <span class="muted">${count(Math.min(first + 1, matches.length))}–${count(first + shown.length)}
        of ${count(matches.length)}</span>
      <button aria-label="Previous page" ?disabled=${page === 0} @click=${() => this.#show(page - 1)}>‹</button>
      <button aria-label="Next page" ?disabled=${page === lastPage} @click=${() => this.#show(page + 1)}>›</button>`;
    return card(
      this.title,
      shown.length > 0 ? table(shown, columns) : empty("Nothing matches the filter."),
      rows.length > this.pageSize || this.#filter ? tools : "",
    );
  }

  /** @param {number} page */
  #show(page, filter = this.#filter) {
    this.#page = page;
    this.#filter = filter;
    redraw();
  }
}

/** @file Previews a change in a modal dialog, and runs it after the user has confirmed. */
import { cluster, clusterName, poll } from "./cluster.js";
import { messageOf } from "./format.js";
import { html, render } from "./lit-html.js";
import { banner, onSubmit } from "./widgets.js";

/**
 * @typedef {object} Plan
 * @property {unknown} preview what the change will do
 * @property {(report: (progress: string) => void) => Promise<Result | undefined>} [run] makes the change, and
 *     returns its result unless the page shows that anyway; absent if there is nothing to do
 *
 * @typedef {object} Result
 * @property {string} text
 * @property {boolean} isAsPreviewed false if the change did something else, for example after another operator's change
 *
 * @typedef {object} Change
 * @property {string} label the text of the buttons
 * @property {string} title
 * @property {boolean} [isDestructive]
 * @property {{label: string, hint: string}} [field] a text that the user enters before the preview
 * @property {(entered: string) => Promise<Plan>} plan
 * @property {() => unknown} [after] reloads the view, even after a failure, which may have had a partial effect,
 *     and when there is nothing to do, because the view that offered the change was then stale
 */

/** @param {Change} change */
export function changeButton(change) {
  const readOnly = cluster.overview?.readOnly;
  return html`<button ?disabled=${readOnly} title=${readOnly ? "Your access is read-only" : change.title}
    @click=${() => confirmChange(change)}>${change.label}</button>`;
}

/** @param {Change} change */
async function confirmChange(change) {
  const dialog = document.body.appendChild(document.createElement("dialog"));
  dialog.ariaLabel = change.title;
  dialog.addEventListener("close", () => dialog.remove());

  let { field } = change;
  let latestPreview = 0;

  /** A preview is valid only for the text that it was made for. */
  function dropPreview() {
    latestPreview++;
    draw("");
  }

  const form = () =>
    field &&
    html`<form @submit=${onSubmit(showPreview)} @input=${dropPreview}>
        <label>${field.label} <input required spellcheck="false" aria-describedby="dialog-hint"></label>
        <button>Preview</button>
      </form>
      <p id="dialog-hint" class="muted">${field.hint}</p>`;

  /** @param {unknown} content @param {Plan["run"]} [run] */
  function draw(content, run) {
    render(
      html`<h2>${change.title}</h2>
        <p>In the cluster <b>${clusterName()}</b></p>
        ${form()}
        <div aria-live="polite">${content}</div>
        <footer class="actions">
          <button @click=${() => dialog.close()}>${run || field ? "Cancel" : "Close"}</button>
          <button class=${change.isDestructive ? "destructive" : "primary"} ?hidden=${!run}
            @click=${() => run && execute(run)}>${change.label}</button>
        </footer>`,
      dialog,
    );
  }

  /** @param {unknown} content @param {Plan["run"]} [run] */
  function show(content, run) {
    draw(content, run);
    /** @type {HTMLElement | null} */ (dialog.querySelector("input, footer button"))?.focus();
  }

  /** @param {NonNullable<Plan["run"]>} run */
  async function execute(run) {
    const report = (/** @type {string} */ progress) => show(html`<p>${progress} Keep this tab open.</p>`);
    field = undefined;
    report("The change is in progress.");
    const outcome = await run(report).then(
      (result) => banner(result?.isAsPreviewed ? "good" : "warn", result?.text),
      (error) => banner("bad", messageOf(error)),
    );
    void poll();
    change.after?.();
    if (!outcome) return dialog.close();
    // The user must see the outcome, even if they closed the dialog in the meantime.
    if (!dialog.open) document.body.appendChild(dialog).showModal();
    show(outcome);
  }

  /** @param {string} entered */
  async function showPreview(entered) {
    const thisPreview = ++latestPreview;
    show(html`<p>Preparing the preview…</p>`);
    try {
      const { preview, run } = await change.plan(entered);
      if (thisPreview === latestPreview) show(preview, run);
      if (!run) change.after?.();
    } catch (error) {
      if (thisPreview === latestPreview) show(banner("bad", messageOf(error)));
    }
  }

  dialog.showModal();
  if (field) show("");
  else await showPreview("");
}

/** @file The pages before the first overview: they ask for the token, or wait for the member. */
import { token } from "./api.js";
import { cluster, poll, signOut } from "./cluster.js";
import { html } from "./lit-html.js";
import { banner, empty, onSubmit } from "./widgets.js";

export function signInPage() {
  // The input has no name, so that no submission of the form can put the token into a URL.
  return html`<main class="sign-in card">
    <h1 class="brand"><img src="icon.svg" alt="">raftlog console</h1>
    <form @submit=${onSubmit(signIn)}>
      <label>Admin token or read-only token <input type="password" required autofocus autocomplete="off"></label>
      <button class="primary">Sign in</button>
    </form>
    ${banner("bad", cluster.error)}
    <p class="muted">The token is kept in this tab, and sent only to this member.</p>
  </main>`;
}

export function connectingPage() {
  if (!cluster.error) return empty("Connecting…");
  return html`<main class="sign-in card">
    <h1 class="brand"><img src="icon.svg" alt="">raftlog console</h1>
    ${banner("bad", cluster.error)}
    <p class="muted">This tab still has your token, and keeps trying to connect.</p>
    <p><button @click=${() => signOut()}>Sign out</button></p>
  </main>`;
}

/** @param {string} typed */
function signIn(typed) {
  const value = typed.trim();
  if (!/^[!-~]{16,256}$/.test(value)) return signOut("A token has 16 to 256 ASCII characters, without spaces.");
  token.set(value);
  void poll();
}

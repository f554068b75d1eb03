// The login form, and the token that the page keeps until its tab is closed.

import { byId } from "./dom.js";

const STORAGE_KEY = "ringkv-token";

/** @returns {string?} */
export function storedToken() {
  try {
    return sessionStorage.getItem(STORAGE_KEY);
  } catch {
    return null; // The browser blocks storage for this site.
  }
}

export class Login {
  #field = /** @type {HTMLInputElement} */ (byId("login-token"));

  // Logging in and out both reload the page, so that nothing stays that an earlier token has fetched.
  constructor() {
    byId("login").addEventListener("submit", (event) => {
      event.preventDefault();
      try {
        sessionStorage.setItem(STORAGE_KEY, this.#field.value.trim());
        location.reload();
      } catch {
        byId("login-problem").textContent = "Allow this site to store data, so that the page can keep the token.";
      }
    });
    byId("logout").addEventListener("click", () => {
      sessionStorage.removeItem(STORAGE_KEY);
      location.reload();
    });
    byId("logout").hidden = storedToken() === null;
  }

  get isAsking() {
    return !byId("login").hidden;
  }

  /**
   * Forgets the token, and shows the form in place of the cluster.
   * @param {string} reason why the node has refused the page's request
   */
  ask(reason) {
    if (storedToken() !== null) {
      byId("login-problem").textContent = `The node refused the token: ${reason}`;
      sessionStorage.removeItem(STORAGE_KEY);
    }
    for (const id of ["summary", "sites", "panels", "source", "freshness", "logout"]) byId(id).hidden = true;
    byId("login").hidden = false;
    this.#field.focus();
  }
}

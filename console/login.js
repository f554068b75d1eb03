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

/**
 * A new token with all the roles of the refused one brings the page back as it was, with what the user has typed.
 * Any other login and a logout reload the page, so that nothing stays that an earlier token has fetched.
 * @param {() => Promise<boolean>} hasEarlierRoles asks the node about the stored token
 */
export function setUpLogin(hasEarlierRoles) {
  const field = /** @type {HTMLInputElement} */ (byId("login-token"));
  byId("login").addEventListener("submit", async (event) => {
    event.preventDefault();
    try {
      sessionStorage.setItem(STORAGE_KEY, field.value.trim());
    } catch {
      byId("login-problem").textContent = "Allow this site to store data, so that the page can keep the token.";
      return;
    }
    try {
      if (!(await hasEarlierRoles())) return location.reload();
    } catch (error) {
      if (storedToken() !== null) byId("login-problem").textContent = /** @type {Error} */ (error).message;
      return;
    }
    field.value = byId("login-problem").textContent = "";
    showLogin(false);
    document.dispatchEvent(new Event("loggedin"));
  });
  byId("logout").addEventListener("click", () => {
    sessionStorage.removeItem(STORAGE_KEY);
    location.reload();
  });
  byId("logout").hidden = storedToken() === null;
}

export const isAskingForLogin = () => !byId("login").hidden;

/** @param {boolean} isShown */
function showLogin(isShown) {
  for (const id of ["navigation", "source", "freshness", "logout"]) byId(id).hidden = isShown;
  byId("login").hidden = !isShown;
}

/** @param {string} reason in the node's words */
function refusalText(reason) {
  if (reason.endsWith("expired")) return "The token has expired.";
  if (reason !== "wrong token") return `The node refused the token: ${reason}`;
  return "The cluster does not know this token. It has been revoked, is mistyped, or belongs to another cluster.";
}

/**
 * Forgets the token and shows the form. The event "loginrequired" tells the router to hide the page.
 * @param {string} reason why the node has refused the page's request
 */
export function askForLogin(reason) {
  if (storedToken() !== null) {
    byId("login-problem").textContent = refusalText(reason);
    sessionStorage.removeItem(STORAGE_KEY);
  }
  showLogin(true);
  document.dispatchEvent(new Event("loginrequired"));
  document.title = "Log in · ringkv";
  const field = /** @type {HTMLInputElement} */ (byId("login-token"));
  field.focus();
  field.select();
}

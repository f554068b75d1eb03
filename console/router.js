// Shows the page that the address names after its "#", and keeps the navigation, the title and the focus in step.

import { byId, html, update } from "./dom.js";
import { isAskingForLogin } from "./login.js";

/**
 * `show` is called again, without `hide`, when only the parameters change. A hidden page sends no requests.
 * @typedef {{show(parameters: URLSearchParams): void, hide(): void}} Page
 */

/**
 * @typedef {object} Route
 * @property {RegExp} path Its named groups are added to the parameters.
 * @property {string} title A page may replace it when it is shown.
 * @property {string} [link] its address, if the navigation lists it
 * @property {() => boolean} isAllowed by the token's roles
 * @property {HTMLElement} root
 * @property {() => Page} create
 */

function closeDialogs() {
  for (const dialog of document.querySelectorAll("dialog")) dialog.close();
}

export class Router {
  #allRoutes;
  /** @type {Map<Route, Page>} the pages that have been shown */
  #pages = new Map();
  /** @type {Route?} */
  #shown = null;
  /** @type {string?} */
  #path = null;

  /** @param {Route[]} routes The first allowed one stands in for an address that is unknown or not allowed. */
  constructor(routes) {
    this.#allRoutes = routes;
    addEventListener("hashchange", () => this.#follow());
    document.addEventListener("loginrequired", () => this.#hide());
    document.addEventListener("loggedin", () => this.#follow());
    this.#follow();
  }

  get #routes() {
    return this.#allRoutes.filter((route) => route.isAllowed());
  }

  #hide() {
    closeDialogs();
    if (this.#shown === null) return;
    this.#pages.get(this.#shown)?.hide();
    this.#shown.root.hidden = true;
    this.#shown = null;
    update(byId("freshness"));
  }

  #follow() {
    if (isAskingForLogin()) return;
    closeDialogs(); // An open question is about what the previous address showed.
    const [path, ...query] = (location.hash.slice(1) || "/").split("?");
    const route = this.#routes.find((one) => one.path.test(path));
    if (route === undefined) {
      history.replaceState(null, "", this.#routes[0].link);
      this.#follow();
      return;
    }
    const parameters = new URLSearchParams(query.join("?"));
    for (const [name, value] of Object.entries(route.path.exec(path)?.groups ?? {})) parameters.set(name, value);
    if (path !== this.#path || this.#shown === null) this.#enter(route, this.#path === null);
    this.#path = path;
    const page = this.#pages.get(route) ?? route.create();
    this.#pages.set(route, page);
    page.show(parameters);
  }

  /**
   * @param {Route} route
   * @param {boolean} isFirst The document has just been loaded, so the focus stays at its start.
   */
  #enter(route, isFirst) {
    this.#hide();
    this.#shown = route;
    route.root.hidden = false;
    document.title = `${route.title} · ringkv`;
    const links = this.#routes.map(
      (one) => one.link && html("a", { href: one.link, "aria-current": one === route && "page" }, one.title),
    );
    update(byId("navigation"), ...links);
    if (isFirst) return;
    route.root.focus({ preventScroll: true });
    scrollTo(0, 0);
  }
}

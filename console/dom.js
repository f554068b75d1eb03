// Builds and updates elements. A string always becomes a text node, so no data is ever parsed as markup.

/** @typedef {Node | string | false | null | undefined} Child Children that are not nodes or text are left out. */
/** @typedef {Record<string, string | number | false | null | undefined>} Attributes */

/** @param {Child[]} children */
const nodesOf = (children) =>
  children.flatMap((child) => (!child ? [] : [typeof child === "string" ? new Text(child) : child]));

/**
 * @param {Element} element
 * @param {Attributes | string} attributes A string is the class.
 * @param {Child[]} children
 */
function filled(element, attributes, children) {
  for (const [name, value] of Object.entries(typeof attributes === "string" ? { class: attributes } : attributes)) {
    if (value || value === 0) element.setAttribute(name, String(value));
  }
  element.append(...nodesOf(children));
  return element;
}

/** @typedef {(tag: string, attributes?: Attributes | string, ...children: Child[]) => Element} Builder */

/** @type {Builder} */
export const html = (tag, attributes = {}, ...children) => filled(document.createElement(tag), attributes, children);

/** @type {Builder} */
export const svg = (tag, attributes = {}, ...children) =>
  filled(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);

/** @param {string} id */
export function byId(id) {
  const element = document.getElementById(id);
  if (element === null) throw new Error(`the page has no element #${id}`);
  return element;
}

/**
 * The nearest element around an event's target that has this attribute gives its value.
 * @param {Event} event
 * @param {string} name
 */
export function attributeAt(event, name) {
  return event.target instanceof Element ? (event.target.closest(`[${name}]`)?.getAttribute(name) ?? null) : null;
}

/**
 * Makes the content of `parent` equal to `children`, and keeps the nodes that are there already. A refresh
 * therefore leaves the focus, the scroll position and selected text alone. Listeners belong on `parent`.
 * @param {Element} parent
 * @param {Child[]} children
 */
export function update(parent, ...children) {
  const focused = parent.contains(document.activeElement) ? document.activeElement : null;
  const name = focused && nameOf(focused);
  updateChildren(parent, children);
  if (!name || (focused.isConnected && nameOf(focused) === name)) return;
  const moved = [...parent.querySelectorAll(focused.tagName)].find((element) => nameOf(element) === name);
  if (moved instanceof HTMLElement) moved.focus({ preventScroll: true });
}

/**
 * The focus follows a control with this name when rows come or go above it.
 * @param {Element} control
 */
const nameOf = (control) => control.getAttribute("aria-label") ?? control.getAttribute("href");

/** @type {(parent: Element, children: Child[]) => void} */
function updateChildren(parent, children) {
  const present = [...parent.childNodes];
  const wanted = nodesOf(children);
  wanted.forEach((node, i) => {
    const old = present[i];
    if (old === undefined) parent.append(node);
    else if (old.nodeName !== node.nodeName) old.replaceWith(node);
    else if (old instanceof Element && node instanceof Element) updateElement(old, node);
    else if (old.textContent !== node.textContent) old.textContent = node.textContent;
  });
  for (const old of present.slice(wanted.length)) old.remove();
}

/**
 * @param {Element} old
 * @param {Element} wanted
 */
function updateElement(old, wanted) {
  for (const name of old.getAttributeNames()) {
    if (!wanted.hasAttribute(name)) old.removeAttribute(name);
  }
  for (const { name, value } of wanted.attributes) {
    if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  }
  updateChildren(old, [...wanted.childNodes]);
}

/**
 * Leaves the options alone if they are the same, because a change would close the open list.
 * @param {HTMLSelectElement} select
 * @param {string[]} values
 * @param {string} emptyLabel stands for the empty value
 */
export function setOptions(select, values, emptyLabel) {
  if (JSON.stringify([...select.options].map(({ value }) => value)) === JSON.stringify(values)) return;
  const chosen = select.value;
  select.replaceChildren(...values.map((value) => new Option(value || emptyLabel, value, false, value === chosen)));
}

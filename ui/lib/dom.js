// Builds element descriptions with h(), and lets React update the document to match. React owns the tree: it matches
// children by key and keeps the focus. Properties are set here, so that they have the DOM's own names and events.
// Strings only become text nodes and attribute values, so user input cannot inject markup.
import { cloneElement, createElement, isValidElement } from 'react';
import { flushSync } from 'react-dom';
import { createRoot } from 'react-dom/client';

/**
 * Attributes, `on...` handlers, `style` as an object, and:
 * `key`: identifies the element among its siblings. `initial`: a field's value when it is created.
 * `mount`: called with the new element. `updated`: called after each change. `opaque`: other code owns the children.
 * @typedef {Dict<any>} Props
 */
/** @typedef {import('react').ReactElement} VNode */

/** @type {WeakMap<Element, Props>} */
const drawnWith = new WeakMap();
/** @type {WeakMap<Element, import('react-dom/client').Root>} */
const roots = new WeakMap();

/**
 * Drops what cannot be drawn, but keeps its place. A repeated key is made unique, because React would lose elements.
 * @param {unknown[]} children @returns {unknown[]}
 */
function drawable(children) {
  const keys = new Set();
  return children.map((child, at) => {
    if (Array.isArray(child)) return drawable(child);
    if (!isValidElement(child)) return typeof child === 'string' || typeof child === 'number' ? child : null;
    if (child.key === null) return child;
    if (keys.has(child.key)) return cloneElement(child, { key: `${child.key} ${at}` });
    keys.add(child.key);
    return child;
  });
}

/** @param {any} element @param {string} name @param {any} value */
function setProp(element, name, value) {
  if (['key', 'initial', 'mount', 'updated', 'opaque'].includes(name)) return;
  if (name.startsWith('on')) {
    element[name] = value;
  } else if (name === 'style') {
    element.removeAttribute('style');
    for (const [property, text] of Object.entries(value ?? {})) element.style.setProperty(property, text);
  } else if (name === 'checked' || name === 'selected' || name === 'indeterminate') {
    element[name] = Boolean(value);
  } else if (name === 'value') {
    if (element !== document.activeElement) element.value = value ?? '';
  } else if (value === undefined || value === null || value === false) {
    element.removeAttribute(name);
  } else {
    element.setAttribute(name, value === true ? '' : value);
  }
}

/** @param {Element} element @param {Props} props */
function setProps(element, props) {
  const before = drawnWith.get(element);
  drawnWith.set(element, props);
  for (const name of Object.keys({ ...before, ...props }))
    if (before?.[name] !== props[name]) setProp(element, name, props[name]);
  // React would remove the whole page after an exception.
  try {
    props.updated?.(element);
  } catch (error) {
    setTimeout(() => { throw error; });
  }
  if (before) return;
  if (props.initial !== undefined) /** @type {HTMLInputElement} */ (element).value = props.initial;
  if (props.mount) queueMicrotask(() => props.mount(element));
}

/**
 * h('a.button', {href}, 'text'): the properties may be left out.
 * @param {string} selector @param {(Props | Child)[]} rest @returns {VNode}
 */
export function h(selector, ...rest) {
  const [tag, ...classes] = selector.split('.');
  const hasProps = rest[0] instanceof Object && Object.getPrototypeOf(rest[0]) === Object.prototype && !isValidElement(rest[0]);
  const props = hasProps ? { .../** @type {Props} */ (rest.shift()) } : {};
  props.class = [...classes, props.class].filter(Boolean).join(' ') || undefined;
  const ref = (/** @type {Element | null} */ element) => element && setProps(element, props);
  const children = props.opaque || rest.length === 0 ? undefined : drawable(rest);
  return createElement(tag, /** @type {any} */ ({ key: props.key ?? undefined, ref, children }));
}

/**
 * Whether content has an element with this tag.
 * @param {unknown} content @param {string} tag @returns {boolean}
 */
export function contains(content, tag) {
  if (Array.isArray(content)) return content.some(child => contains(child, tag));
  return isValidElement(content) && (content.type === tag || contains(/** @type {Props} */ (content.props).children, tag));
}

/**
 * The document has changed when this returns.
 * @param {Element} element @param {Child} content
 */
export function render(element, content) {
  const root = roots.get(element) ?? createRoot(element);
  roots.set(element, root);
  flushSync(() => root.render(/** @type {any} */ (drawable([content]))));
}

/**
 * The value of the field that an event came from.
 * @param {Event} event
 */
export function valueOf(event) {
  return /** @type {HTMLInputElement} */ (event.target).value;
}

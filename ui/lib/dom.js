// Builds element descriptions with h() and updates the document to match. Strings only become text nodes and attribute
// values, so user input cannot inject markup.

/**
 * Attributes, `on...` handlers, `style` as an object, and:
 * `key`: the element is replaced when its key changes. `initial`: a field's value when it is created.
 * `mount`: called with the new element. `updated`: called after each change. `opaque`: other code owns the children.
 * @typedef {Dict<any>} Props
 */

const SVG_TAGS = new Set(['svg', 'path']);

export class VNode {
  /** @param {string} tag @param {Props} props @param {(VNode | string)[]} children */
  constructor(tag, props, children) {
    this.tag = tag;
    this.props = props;
    this.children = children;
  }
}

/** @type {WeakMap<Node, VNode>} */
const drawnAs = new WeakMap();

/**
 * An absent child keeps its place as empty text, so that its siblings keep their elements and the focus.
 * @param {unknown[]} children @returns {(VNode | string)[]}
 */
function flatten(children) {
  return children.flat(Infinity).map(child => {
    if (child instanceof VNode) return child;
    return typeof child === 'string' || typeof child === 'number' ? String(child) : '';
  });
}

/**
 * h('a.button', {href}, 'text'): the properties may be left out.
 * @param {string} selector @param {(Props | Child)[]} rest
 */
export function h(selector, ...rest) {
  const [tag, ...classes] = selector.split('.');
  const hasProps = rest[0] instanceof Object && Object.getPrototypeOf(rest[0]) === Object.prototype;
  const props = hasProps ? { .../** @type {Props} */ (rest.shift()) } : {};
  props.class = [...classes, props.class].filter(Boolean).join(' ') || undefined;
  return new VNode(tag, props, flatten(rest));
}

/** @param {any} element @param {string} name @param {any} value */
function setProp(element, name, value) {
  if (['key', 'initial', 'mount', 'updated', 'opaque'].includes(name)) return;
  if (name.startsWith('on')) {
    element[name] = value;
  } else if (name === 'style') {
    element.removeAttribute('style');
    for (const [property, text] of Object.entries(value ?? {})) element.style.setProperty(property, text);
  } else if (name === 'checked' || name === 'selected') {
    element[name] = Boolean(value);
  } else if (name === 'value') {
    if (element !== document.activeElement) element.value = value ?? '';
  } else if (value === undefined || value === null || value === false) {
    element.removeAttribute(name);
  } else {
    element.setAttribute(name, value === true ? '' : value);
  }
}

/** @param {Element} element @param {VNode} wanted */
function update(element, wanted) {
  const before = drawnAs.get(element)?.props ?? {};
  for (const name of Object.keys({ ...before, ...wanted.props }))
    if (before[name] !== wanted.props[name]) setProp(element, name, wanted.props[name]);
  drawnAs.set(element, wanted);
  if (!wanted.props.opaque) patch(element, wanted.children);
  wanted.props.updated?.(element);
}

/** @param {VNode | string} wanted */
function create(wanted) {
  if (typeof wanted === 'string') return document.createTextNode(wanted);
  const element = SVG_TAGS.has(wanted.tag)
    ? document.createElementNS('http://www.w3.org/2000/svg', wanted.tag) : document.createElement(wanted.tag);
  update(element, wanted);
  if (wanted.props.initial !== undefined) /** @type {HTMLInputElement} */ (element).value = wanted.props.initial;
  if (wanted.props.mount) queueMicrotask(() => wanted.props.mount(element));
  return element;
}

/** @param {Element} parent @param {(VNode | string)[]} children */
function patch(parent, children) {
  let node = parent.firstChild;
  for (const wanted of children) {
    const next = node?.nextSibling ?? null;
    const drawn = node && drawnAs.get(node);
    if (!node) {
      parent.append(create(wanted));
    } else if (typeof wanted === 'string' && node instanceof Text) {
      if (node.data !== wanted) node.data = wanted;
    } else if (typeof wanted !== 'string' && drawn?.tag === wanted.tag && drawn.props.key === wanted.props.key) {
      if (drawn !== wanted) update(/** @type {Element} */ (node), wanted);
    } else {
      node.replaceWith(create(wanted));
    }
    node = next;
  }
  while (node) {
    const next = node.nextSibling;
    node.remove();
    node = next;
  }
}

/** @param {Element} root @param {Child} content */
export function render(root, content) {
  patch(root, flatten([content]));
}

/**
 * The value of the field that an event came from.
 * @param {Event} event
 */
export function valueOf(event) {
  return /** @type {HTMLInputElement} */ (event.target).value;
}

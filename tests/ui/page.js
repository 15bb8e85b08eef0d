// Runs in the page under test. It finds controls by their text, and only if a user could operate them.
window.user = {
  scope: () => document.querySelector('dialog[open]') ?? document.body,

  find(selector, name, near) {
    const says = element => {
      const label = element.closest('label');
      return (element.getAttribute('aria-label') ?? (label?.querySelector('span') ?? label ?? element).textContent).trim();
    };
    const isNear = element => !near || element.closest('tr, li, .card, nav')?.innerText.includes(near);
    const found = [...this.scope().querySelectorAll(selector)].filter(one => one.checkVisibility() && says(one) === name &&
      isNear(one));
    return found.find(one => one.closest('main')) ?? found[0];
  },

  click(name, near) {
    const element = this.find('a, button, summary, input[type=checkbox]', name, near);
    if (!element || element.disabled) return false;
    element.click();
    return true;
  },

  select(name) {
    const fields = [...this.scope().querySelectorAll('.item')].slice(-1).flatMap(row => [...row.querySelectorAll('label')]);
    const element = fields.find(label => label.firstChild.textContent === name)?.control ?? this.find('input, textarea', name);
    element?.focus();
    element?.select();
    element?.closest('.CodeMirror')?.CodeMirror.execCommand('selectAll');
    return Boolean(element);
  },

  editor(name) {
    return this.find('textarea', name)?.closest('.CodeMirror')?.CodeMirror;
  },

  choose(name, text) {
    const element = this.find('select', name);
    const option = [...element?.options ?? []].find(one => one.text === text);
    if (!option) return false;
    option.selected = true;
    element.dispatchEvent(new Event('change'));
    return true;
  },

  text: selector => [...document.querySelectorAll(selector)].map(one => one.innerText).join('\n').replace(/\u00a0/g, ' '),
};

// The question before leaving would stop the browser. A test sees it by sending the event itself.
addEventListener('beforeunload', event => event.isTrusted && event.stopImmediatePropagation());

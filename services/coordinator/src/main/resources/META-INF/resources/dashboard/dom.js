// Elements, tables, questions, and numbers with their units. Data becomes text nodes alone: nothing here, or
// in any other module, parses markup.

export const byId = id => document.getElementById(id);

/** An element with properties (or attributes, when their name has a dash) and children; texts become text nodes. */
export function el(tag, properties = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(properties)) {
    if (name.includes('-')) element.setAttribute(name, value);
    else element[name] = value;
  }
  element.append(...children);
  return element;
}

export const button = (text, onclick, properties = {}) =>
  el('button', { type: 'button', onclick, ...properties }, text);

/** A table that becomes a list of cards on a phone, where each cell shows its column's name. */
export function table(columns, rows) {
  const body = rows.map(cells => el('tr', {}, ...cells.map((cell, i) => el('td', { 'data-label': columns[i] }, cell))));
  return el('table', { className: 'cards' },
    el('thead', {}, el('tr', {}, ...columns.map(name => el('th', { scope: 'col' }, name)))), el('tbody', {}, ...body));
}

/** The longest time for which a press delays drawing. A press that opens a context menu may have no pointerup. */
const PRESS_MS_MAX = 500;

let pressedUntil = 0;
addEventListener('pointerdown', () => { pressedUntil = performance.now() + PRESS_MS_MAX; }, true);
for (const end of ['pointerup', 'pointercancel']) {
  addEventListener(end, () => setTimeout(() => { pressedUntil = 0; }), true);
}

/**
 * Replaces what a page shows that is drawn again and again. What did not change stays, and so do the focus (by its id)
 * and how far a table was scrolled. Nothing moves away under a pressed button: the next time draws it.
 */
export function redraw(place, ...nodes) {
  if (performance.now() < pressedUntil) return;
  const focused = place.contains(document.activeElement) ? document.activeElement.id : '';
  patch(place, nodes);
  if (focused) byId(focused)?.focus({ preventScroll: true });
}

const buttonsIn = node => (node.nodeName === 'BUTTON' ? [node] : node.getElementsByTagName?.('button') ?? []);

function renewButtons(old, node) {
  const fresh = [...buttonsIn(node)];
  [...buttonsIn(old)].forEach((kept, i) => { kept.onclick = fresh[i].onclick; });
}

const FRAMES = new Set(['DIV', 'TABLE', 'TBODY', 'TR']);

const isSameFrame = (old, node) => FRAMES.has(node.nodeName) && old.cloneNode().isEqualNode(node.cloneNode());

/** Replaces only the cells that differ, so that text stays selected. Buttons always act on the newest data. */
function patch(place, nodes) {
  nodes.forEach((node, i) => {
    const old = place.childNodes[i];
    if (!old) place.append(node);
    else if (old.isEqualNode(node)) renewButtons(old, node);
    else if (isSameFrame(old, node)) patch(old, [...node.childNodes]);
    else old.replaceWith(node);
  });
  while (place.childNodes.length > nodes.length) place.lastChild.remove();
}

/** Tells something above the page; an empty text takes it away. The `tone` is done, failed, unknown, busy or plain. */
export function tell(text, tone = 'done') {
  const told = byId('told');
  told.textContent = text;
  told.className = tone;
  told.hidden = !text;
  if (text) told.scrollIntoView({ block: 'nearest' });
}

/**
 * Asks a person. Each answer is [value, text, class]; the first is where the focus is, and should do nothing.
 * Resolves to the value of the answer, or to that of the first when the question is closed with Esc.
 */
export function question(title, content, answers) {
  const dialog = byId('question');
  byId('question-title').textContent = title;
  byId('question-text').replaceChildren(...content);
  return new Promise(resolve => {
    let chosen = answers[0][0];
    byId('question-buttons').replaceChildren(...answers.map(([value, text, className = '']) =>
      button(text, () => { chosen = value; dialog.close(); }, { className })));
    dialog.onclose = () => {
      // The next question may be open already.
      if (!dialog.open) resolve(chosen);
    };
    dialog.showModal();
    byId('question-buttons').firstChild.focus();
  });
}

/** Goes to an address of this page, or shows it again, and then tells a message. */
export function go(hash, message = '', tone = 'done') {
  addEventListener('hashchange', () => tell(message, tone), { once: true });
  if (location.hash === hash) dispatchEvent(new Event('hashchange'));
  else location.hash = hash;
}

/** A message of the cluster as a sentence. */
export const sentence = text => `${text.charAt(0).toUpperCase()}${text.slice(1)}${text.endsWith('.') ? '' : '.'}`;

export const clock = ms => new Date(ms).toLocaleTimeString();

export const count = (number, word) => `${number.toLocaleString('en')} ${word}${number === 1 ? '' : 's'}`;

/** A time, as the API takes it: in the largest unit that is exact to a few percent. */
export function duration(ms) {
  const s = Math.max(0, Math.ceil(ms / 1000));
  return s < 600 ? `${s}s` : s < 36_000 ? `${Math.round(s / 60)}m` : `${Math.round(s / 3600)}h`;
}

const UNITS = ['bytes', 'KiB', 'MiB', 'GiB', 'TiB'];

export function size(bytes) {
  if (bytes === 1) return '1 byte';
  const unit = Math.min(UNITS.length - 1, Math.floor(Math.log2(Math.max(bytes, 1)) / 10));
  const number = bytes / 1024 ** unit;
  return `${unit && number < 10 ? number.toFixed(1) : Math.round(number)} ${UNITS[unit]}`;
}

// A table that shows the beginning of a long list, and more on request.
import { button, clock, count, el, sentence, table } from './dom.js';

/** What a source yields to end a page early: it has searched long enough for one request of a person. */
export const BREAK = Symbol('break');

/**
 * Shows the items of `source()`, an iterator, in `place`: `first` at once, and `size` more on request. `row` gives the
 * cells of an item, and `added` gets the items of each page once they are shown. A failure keeps the rows.
 */
export function pagedTable(place, options) {
  const { source, columns, row, nothing, size = 100, first = size, added = () => {} } = options;
  const items = source();
  const readAt = Date.now();
  const list = table(columns, []);
  const end = el('div', { className: 'end' });
  const rows = list.tBodies[0].rows;
  let ahead = [];
  place.replaceChildren(list, end);
  list.hidden = true;
  return more(first);

  async function more(wanted) {
    end.replaceChildren(el('p', { className: 'soft', role: 'status' }, 'reading…'));
    const page = ahead;
    let next = {};
    let fault;
    try {
      while (page.length <= wanted && !(next = await items.next()).done && next.value !== BREAK) page.push(next.value);
    } catch (refused) {
      fault = refused;
    }
    ahead = page.splice(wanted);
    const before = rows.length;
    list.tBodies[0].append(...table(columns, page.map(row)).tBodies[0].rows);
    list.hidden = !rows.length;
    if (before) rows[before]?.querySelector('a, button, summary')?.focus();
    end.replaceChildren(...fault ? failure(fault) : next.done ? whole() : cut());
    await added(page);
    return fault;
  }

  function failure(fault) {
    return [el('p', { className: 'failed' }, rows.length ? 'This list is incomplete. ' : '', sentence(fault.message)),
      button('Try again', () => pagedTable(place, { ...options, first: rows.length + size }))];
  }

  function whole() {
    return [rows.length ? '' : el('p', {}, nothing), el('p', { className: 'soft' }, `Read at ${clock(readAt)}.`)];
  }

  function cut() {
    const shown = rows.length ? `These are the first ${count(rows.length, 'row')}` : 'Nothing was found so far';
    return [button('More', () => more(size)), el('p', { className: 'soft' }, `${shown}, read at ${clock(readAt)}.`)];
  }
}

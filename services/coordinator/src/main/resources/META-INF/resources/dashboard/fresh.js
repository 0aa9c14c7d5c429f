// Data that a page asks for again and again, and its age.
import { pause } from './api.js';
import { byId, clock, duration, el, redraw, sentence } from './dom.js';

/** How much longer than its interval a value may go without renewal, as in a hidden tab or after a sleep. */
const GRACE_MS = 3500;

/**
 * Calls `read` again and again while `isWanted()`, and `draw` with the state after each call. The state has the last
 * `value`, the time `at` which it came, and a `fault` unless that value is current.
 */
export function follow(read, everyMs, isWanted, draw) {
  const state = { value: undefined, at: 0, fault: null };
  (async () => {
    for (await null; isWanted(); await pause(everyMs)) {
      if (state.at && !state.fault && Date.now() - state.at > everyMs + GRACE_MS) {
        state.fault = new Error('the page has not asked for a while');
        draw(state);
      }
      if (document.hidden || !byId('login').hidden) continue;
      try {
        Object.assign(state, { value: await read(), at: Date.now(), fault: null });
      } catch (refused) {
        state.fault = refused;
      }
      if (isWanted()) draw(state);
    }
  })();
  return state;
}

/** The value of a state if it is current. */
export const current = state => (state.fault ? undefined : state.value);

/** The line that says why a state is not current, and how old it is. Hidden while it is current. */
export function ageOf({ at, fault }) {
  // The page asks for a token in its own words.
  if (!fault || (fault.status === 401 && !at)) return el('p', { className: 'age', role: 'alert', hidden: true });
  const text = at
    ? `Not current: ${fault.message}. This is the state at ${clock(at)}, ${duration(Date.now() - at)} ago.`
    : fault.status === 403 ? `No access: ${fault.message}` : sentence(fault.message);
  return el('p', { className: 'age failed', role: 'alert' }, text);
}

/** Draws the age of a state and `sections(value)`, which are dimmed unless they are current. */
export function drawState(place, state, sections) {
  const shown = state.at ? sections(state.value) : state.fault ? [] : [el('p', { className: 'soft' }, 'reading…')];
  redraw(place, ageOf(state), el('div', { className: state.fault ? 'stale' : '' }, ...shown));
}

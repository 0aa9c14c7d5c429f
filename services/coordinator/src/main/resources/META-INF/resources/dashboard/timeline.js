// The timeline as a chart: a lane for each process and a row for each figure, on one time axis.
import { clock, el } from './dom.js';
import { isCrash } from './journal.js';
import { rate, words } from './view.js';

/** Size of a row in the units of its SVG, which is stretched to the page. */
const WIDTH = 1000;
const HEIGHT = 100;
/** A phase of a second must still be seen. */
const SPAN_WIDTH_MIN = 3;
const MINUTE_MS = 60_000;
const PHASES = ['waiting_to_stop', 'stopping', 'stopped', 'starting', 'catching_up', 'down', 'unknown'];

function svg(tag, attributes, ...children) {
  const element = document.createElementNS('http://www.w3.org/2000/svg', tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(...children);
  return element;
}

const box = (className, x, width, height, tip) =>
  svg('rect', { class: className, x, y: HEIGHT - height, width, height }, svg('title', {}, tip));

function row(kind, label, figure, shapes) {
  return el('div', { className: `row ${kind}` }, el('span', {}, label),
    svg('svg', { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: 'none', role: 'img',
      'aria-label': `${label}: ${figure}` }, ...shapes),
    el('span', { className: 'soft' }, figure));
}

/**
 * `names` are the processes in the order of their lanes. A younger timeline than 15 minutes gets a shorter axis. Unless
 * it `isCurrent`, the axis ends with the time of its last view.
 */
export function timelineChart(timeline, names, versionClass, isCurrent) {
  const { samples, step_ms: stepMs } = timeline;
  const toMs = samples.at(-1).at_ms + stepMs;
  const minutes = [3, 6, 9, 12].find(each => each * MINUTE_MS >= toMs - samples[0].at_ms) ?? 15;
  const fromMs = toMs - minutes * MINUTE_MS;
  const x = ms => Math.max(0, (ms - fromMs) / (toMs - fromMs) * WIDTH);
  const stepWidth = x(fromMs + stepMs);

  const lane = name => {
    const changes = timeline.changes.filter(change => change.process === name);
    const span = (change, i) => {
      const phase = change.planned ? 'stopped' : change.phase;
      const serves = phase === 'serving';
      const width = Math.max(serves ? 0 : SPAN_WIDTH_MIN, x(changes[i + 1]?.at_ms ?? toMs) - x(change.at_ms));
      return { serves, shape: box(serves ? versionClass(change.version) : `phase ${phase}`, x(change.at_ms),
        width, HEIGHT,
        `${words(phase)}, version ${change.version || 'unknown'}, from ${clock(change.at_ms)}`) };
    };
    // Short phases are drawn last, over their neighbors.
    return row('lane', name, changes.at(-1)?.version ?? '',
      changes.map(span).toSorted((a, b) => b.serves - a.serves).map(each => each.shape));
  };

  const bars = (field, className, unit) => {
    const max = Math.max(...samples.map(sample => sample[field]));
    return samples.filter(sample => sample[field] > 0).map(sample => box(className, x(sample.at_ms), stepWidth * .85,
      Math.max(4, sample[field] / max * HEIGHT), `${clock(sample.at_ms)}: ${rate(sample[field])} ${unit}`));
  };
  const max = field => rate(Math.max(...samples.map(sample => sample[field])));
  const total = field => `${rate(samples.reduce((sum, sample) => sum + sample[field], 0))} in all`;
  const crashes = timeline.events.filter(isCrash).map(event => box('phase down', x(event.at_ms - event.at_ms % stepMs),
    stepWidth * .85, HEIGHT, `${clock(event.at_ms)}: ${event.subject}: ${event.reason}`));

  const key = (className, text) => el('span', {}, el('span', { className: `swatch ${className}` }), ` ${text}`);
  return el('div', { id: 'timeline' },
    ...names.map(lane),
    row('chart', 'Requests/s', `max ${max('requests_per_s')}`, bars('requests_per_s', 'bar', 'requests a second')),
    row('chart', 'Latency (p99)', `max ${max('p99_ms')} ms`, bars('p99_ms', 'bar', 'ms')),
    row('marks', 'Failed requests', total('failed'), bars('failed', 'phase down', 'failed')),
    row('marks', 'Restarts', total('restarts'), [...bars('restarts', 'bar', 'restarted'), ...crashes]),
    row('marks', 'Leader changes', total('leader_changes'), bars('leader_changes', 'bar', 'changed')),
    el('div', { className: 'row' }, el('span'), el('span', { className: 'axis soft' },
      ...[3, 2, 1].map(thirds => el('span', {}, `−${minutes * thirds / 3} min`)),
      el('span', {}, isCurrent ? 'now' : clock(timeline.to_ms)))),
    el('p', { className: 'legend' },
      ...[...new Set(timeline.changes.map(change => change.version))].map(version =>
        key(versionClass(version), `serving ${version}`)),
      ...PHASES.map(phase => key(`phase ${phase}`,
        { down: 'down, failed or crashed', stopped: 'planned stop' }[phase] ?? words(phase)))));
}

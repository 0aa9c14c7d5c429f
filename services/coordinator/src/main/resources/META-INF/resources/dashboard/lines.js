// The file of an import: lines as `ashlar export` writes them. The command `ashlar import` has the same rules, and
// services/tests/import-lines.txt has the test cases of both.
import { parsed } from './api.js';

const KEY_BYTES_MAX = 1024;
const VALUE_BYTES_MAX = 1 << 20;
const UNIT_MS = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };
const TTL_MS_MIN = 1000;
const TTL_MS_MAX = 365 * UNIT_MS.d;
const FIELDS = ['op', 'key', 'text', 'value', 'content_type', 'ttl'];
const PLAIN_TEXT = 'put plain text in the field text';

const bytesIn = text => new TextEncoder().encode(text).length;

/**
 * The batch `items` of a file, with `prefix` before each key, and what is `wrong`: [line, key, reason]. Of the lines
 * of one key, the last counts.
 */
export function itemsOf(bytes, prefix) {
  let text;
  try {
    text = new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch {
    return { items: [], wrong: [[1, '', 'the file is not UTF-8 text']] };
  }
  const items = new Map();
  const wrong = [];
  /** The line on which an export began that has not ended, and the number of its items. */
  let open = null;
  const cut = () => wrong.push([open.line, '', 'the export that begins here has no last line: it was cut short']);
  text.split(/\r\n?|\n/).forEach((source, i) => {
    if (/^[ \t]*$/.test(source)) return;
    const item = parsed(source);
    if (item?.export === 'begin') {
      if (open) cut();
      open = { line: i + 1, keys: 0 };
    } else if (item?.export === 'end') {
      if (!open || open.keys !== item.keys) {
        wrong.push([i + 1, '', 'the export has lost or gained lines; after editing, remove its first and last line']);
      }
      open = null;
    } else {
      if (open) open.keys++;
      const reason = shapeFault(source, item) || fieldFault(withoutNulls(item), prefix);
      if (reason) wrong.push([i + 1, typeof item?.key === 'string' ? item.key : '', reason]);
      else items.set(item.key, { op: 'put', ...withoutNulls(item), key: prefix + item.key });
    }
  });
  if (open) cut();
  if (!items.size && !wrong.length) wrong.push([1, '', 'the file has no keys']);
  return { items: [...items.values()], wrong };
}

const withoutNulls = item => Object.fromEntries(Object.entries(item).filter(([, value]) => value !== null));

/** Why a line is no object with known fields; empty when it is one. */
function shapeFault(source, item) {
  if (!item || typeof item !== 'object' || Array.isArray(item)) return 'it is not a JSON object';
  if ('export_failed' in item) return 'the export failed before its end';
  const unknown = Object.keys(item).find(field => !FIELDS.includes(field));
  if (unknown !== undefined) return `this page does not take the field ${unknown}`;
  const notText = FIELDS.find(field => typeof (item[field] ?? '') !== 'string');
  if (notText) return `${notText} must be a JSON string: put it in double quotes`;
  // JSON.parse keeps only the last of two fields with one name.
  const colons = source.replace(/\\./g, '').replace(/"[^"]*"/g, '').split(':').length - 1;
  return colons > Object.keys(item).length ? 'a field is repeated' : '';
}

function fieldFault({ op, key, text, value, content_type: type, ttl }, prefix) {
  if (!key) return 'it has no key';
  if (bytesIn(prefix + key) > KEY_BYTES_MAX) return `a key has at most ${KEY_BYTES_MAX} bytes`;
  if (!key.isWellFormed() || text?.isWellFormed() === false) return 'it has an unpaired surrogate';
  if (op === 'delete') return (text ?? value ?? type ?? ttl) === undefined ? '' : 'a delete has only a key';
  if (op !== undefined && op !== 'put') return 'op must be put or delete';
  if ((text === undefined) === (value === undefined)) return 'it needs either text or value';
  if (value !== undefined) {
    // A short word is often valid base64, and would be stored as other bytes. Exports have op, and padding.
    if (!op) return `value is base64, and needs "op":"put"; ${PLAIN_TEXT}`;
    if (!isBase64(value)) return `value is not base64 with padding; ${PLAIN_TEXT}`;
  }
  if ((text === undefined ? atob(value).length : bytesIn(text)) > VALUE_BYTES_MAX) return 'a value has at most 1 MiB';
  if (type !== undefined && !/^[ -~]{1,256}$/.test(type)) return 'content_type must have 1 to 256 ASCII characters';
  return ttl === undefined || isTtl(ttl) ? '' : 'ttl must be a time from 1s to 365d, such as 30s or 12h';
}

/** The milliseconds of a time such as `30s`; NaN for any other text. */
export function ttlMs(text) {
  const [, number, unit] = /^(\d+)(ms|s|m|h|d)$/.exec(text) ?? [];
  return number * UNIT_MS[unit];
}

function isTtl(text) {
  return ttlMs(text) >= TTL_MS_MIN && ttlMs(text) <= TTL_MS_MAX;
}

/** Whether a text is exactly what an encoder of base64 writes. */
function isBase64(text) {
  try {
    return btoa(atob(text)) === text;
  } catch {
    return false;
  }
}

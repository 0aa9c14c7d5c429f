// A version of a key: how it is read, and how it is shown. It has `bytes`, their `text` (null unless they can be edited
// as text), a `type`, the `lease` or null, and `endsAt`: the end of its time to live by this browser's clock, or 0.
// A stored version also has an `etag` and a `shard`.
import { path, read } from './api.js';
import { duration, el, size } from './dom.js';
import { textOf } from './text.js';

const BYTES_SHOWN = 512;
const BYTES_A_LINE = 16;

export const keyPath = key => path('/v1/kv/', key);

/** The version that is stored now; null when there is none. */
export async function readVersion(key) {
  try {
    const { headers, bytes } = await read(keyPath(key));
    const leftMs = headers.get('Ashlar-Expires-In-Ms');
    return { bytes, text: textOf(bytes), type: headers.get('Content-Type') ?? '', lease: headers.get('Ashlar-Lease'),
      endsAt: leftMs === null ? 0 : Date.now() + Number(leftMs), shard: headers.get('Ashlar-Shard'),
      // A proxy that compresses marks an ETag as weak, which no condition would match.
      etag: headers.get('ETag').replace(/^W\//, '') };
  } catch (refused) {
    if (refused.code === 'not_found') return null;
    throw refused;
  }
}

export const sameBytes = (one, other) =>
  one.bytes.length === other.bytes.length && one.bytes.every((byte, i) => byte === other.bytes[i]);

/** `ttl` is a time to live as a person has entered it. */
function lifetime({ lease, endsAt, ttl }) {
  if (lease) return `Attached to the lease ${lease}, and ends with it.`;
  return ttl ? `Ends in ${ttl}.` : endsAt ? `Ends in ${duration(endsAt - Date.now())}.` : 'It has no end.';
}

/** All fields of a version but its value. */
export function about(version, label = '') {
  const revision = version.etag ? `, revision ${version.etag.replaceAll('"', '')} of shard ${version.shard}` : '';
  return el('p', { className: 'soft about' },
    `${label}${version.type}, ${size(version.bytes.length)}${revision}. ${lifetime(version)}`);
}

/** A value for the eye: text as text, anything else as its first bytes. */
export function contentOf({ text, bytes, type }) {
  if (text !== null) return el('pre', { className: 'value', tabIndex: 0 }, text);
  const more = bytes.length > BYTES_SHOWN ? `, of which these are the first ${BYTES_SHOWN}` : '';
  return el('div', {}, el('p', {}, `This is not text, but ${size(bytes.length)} of ${type}${more}.`),
    el('pre', { className: 'value bytes', tabIndex: 0 }, dump(bytes)));
}

function dump(bytes) {
  const lines = [];
  for (let at = 0; at < Math.min(bytes.length, BYTES_SHOWN); at += BYTES_A_LINE) {
    const line = [...bytes.subarray(at, at + BYTES_A_LINE)];
    const hex = line.map(byte => byte.toString(16).padStart(2, '0')).join(' ').padEnd(3 * BYTES_A_LINE);
    const ascii = line.map(byte => (byte > 31 && byte < 127 ? String.fromCharCode(byte) : '.')).join('');
    lines.push(`${at.toString(16).padStart(4, '0')}  ${hex} ${ascii}`);
  }
  return lines.join('\n');
}

/** One of two versions that are shown side by side, with all its fields. Null is a key that is gone. */
export const pane = (title, version) => el('section', {}, el('h3', {}, title),
  ...(version ? [about(version), contentOf(version)] : [el('p', {}, 'Nothing: the key was deleted, or has ended.')]));

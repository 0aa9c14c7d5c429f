// Names and values as text: in a table, in a text field, and back to what is stored.

const PREVIEW_CHARS = 60;

/**
 * The name of a key or lock, so that it looks like no other. A space that is not between two words becomes ␣, and any
 * other invisible character its code.
 */
export const visible = name => name.replace(/(?<![^/ ]) | (?![^/ ])/g, '␣').replace(/(?! )[\p{Cc}\p{Cf}\p{Z}]/gu,
  char => `‹U+${char.codePointAt(0).toString(16).toUpperCase().padStart(4, '0')}›`);

/** The text of a value; null when the value is binary: no UTF-8, or with control characters. */
export function textOf(bytes) {
  try {
    const text = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
    // eslint-disable-next-line no-control-regex
    return /[\0-\x08\x0b\x0c\x0e-\x1f\x7f]/.test(text) ? null : text;
  } catch {
    return null;
  }
}

/** Lists have values in base64. */
export const bytesOf = base64 => Uint8Array.from(atob(base64), char => char.charCodeAt(0));

/** The beginning of a value in base64, as one line. */
export function preview(base64) {
  const text = textOf(bytesOf(base64));
  return text === null ? '(binary)' : shortened(text) || (text ? '(blank)' : '(empty)');
}

/** The beginning of a text, as one line. */
export function shortened(text) {
  const line = [...text.trimStart().slice(0, 4 * PREVIEW_CHARS).replace(/\s+/g, ' ')];
  return line.length > PREVIEW_CHARS ? `${line.slice(0, PREVIEW_CHARS).join('')}…` : line.join('');
}

/**
 * A text as a text field can hold it. The field turns every line end into \n, so `restore` gives back the line ends of
 * the original. When these are mixed, `mark` is the character that stands for each \r in the field; otherwise it is
 * empty.
 */
export function forField(text) {
  const lines = text.replaceAll('\r\n', '\n');
  if (lines === text && !text.includes('\r')) return { text, mark: '', restore: edited => edited };
  if (!lines.includes('\r') && lines.replaceAll('\n', '\r\n') === text) {
    return { text: lines, mark: '', restore: edited => edited.replaceAll('\n', '\r\n') };
  }
  let code = '↵'.charCodeAt(0);
  while (text.includes(String.fromCharCode(code))) code++;
  const mark = String.fromCharCode(code);
  return { text: text.replaceAll('\r', mark), mark, restore: edited => edited.replaceAll(mark, '\r') };
}

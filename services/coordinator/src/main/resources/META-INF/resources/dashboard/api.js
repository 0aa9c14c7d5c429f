// Requests to the coordinator that served this page, with the token of this tab. Every request has a deadline.

const TOKEN = 'token';
/** Silence after which the page says that it waits. */
const SLOW_MS = 3000;
/** The deadlines of the attempts of a read. The coordinator passes a second attempt to another store. */
const READ_DEADLINES_MS = [4000, 12_000];
const POLL_DEADLINE_MS = 3500;
export const RETRY_MS = 1000;

export const token = {
  get: () => sessionStorage.getItem(TOKEN) ?? '',
  set: text => (text ? sessionStorage.setItem(TOKEN, text) : sessionStorage.removeItem(TOKEN)),
};

/**
 * The keyspace of the keys and locks; null for those of /v1/kv. It is in the query of the page, so another keyspace
 * loads the page again, and an import or a deletion in progress cannot continue in the wrong one.
 */
export const keyspace = new URLSearchParams(location.search).get('keyspace');

/** The address of a page, such as #/keys/, in a keyspace; without a name, that is for /v1/kv. */
export const pageIn = (name, hash) => `${location.pathname}${name ? `?keyspace=${name}` : ''}${hash}`;

export const pause = ms => new Promise(done => setTimeout(done, ms));

/** A request that did not succeed. `status` is 0 without a response; `code` is empty unless Ashlar itself responded. */
export class Refusal extends Error {
  constructor(status, detail, code = '') {
    super(detail);
    this.status = status;
    this.code = code;
  }
}

const invalid = detail => new Refusal(400, detail, 'invalid_argument');

const announce = (name, detail) => dispatchEvent(new CustomEvent(name, { detail }));

function inKeyspace(path) {
  if (keyspace === null || !/^\/v1\/(kv|batch|history|locks)\b/.test(path)) return path;
  if (!/^[a-z][-a-z0-9]*$/.test(keyspace)) throw invalid(`'${keyspace}' is not the name of a keyspace`);
  return `/v1/keyspaces/${keyspace}${path.slice('/v1'.length)}`;
}

export const textIn = response => new TextDecoder().decode(response.bytes);

export function parsed(text) {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

function refusal(response, sentToken) {
  if (response.redirected) {
    return new Refusal(302, 'a proxy redirected this request. Reload the page to log in again. If only keys with // '
      + 'or a leading / fail, the proxy must keep paths unchanged (proxyRawPath in oauth2-proxy)');
  }
  const problem = parsed(textIn(response)) ?? {};
  if (response.status !== 401) {
    return new Refusal(response.status, problem.detail ?? `the response had status ${response.status}`, problem.code);
  }
  // A login proxy such as oauth2-proxy has refused the request itself.
  if (!problem.code) {
    announce('session', { expired: true });
    return new Refusal(401, 'your session has expired');
  }
  // Another token may have been entered meanwhile. A refused one is forgotten: the cluster slows an address from which
  // many of them come.
  if (sentToken === token.get()) {
    token.set('');
    const ofProxy = response.headers.get('WWW-Authenticate')?.includes('invalid_token');
    announce('token-needed', { reason: sentToken ? 'The cluster does not accept this token.'
      : ofProxy ? `The cluster does not accept your login: ${problem.detail}. Reload the page to log in again.` : '' });
  }
  return new Refusal(401, 'the cluster asks for a valid token', problem.code);
}

/**
 * Follows no redirect: a proxy that cleans paths redirects the key a//b to the key a/b. After such a redirect, the
 * slashes of the key are escaped.
 */
async function fetchExactly(target, options) {
  const response = await fetch(target, { ...options, redirect: 'manual' });
  const [, base, name, query] = /^(\/v1(?:\/keyspaces\/[^/]+)?\/(?:kv|locks)\/)([^?]*)(.*)$/.exec(target) ?? [];
  if (response.type !== 'opaqueredirect' || !/(^|\/)\//.test(name ?? '')) return response;
  return fetch(base + name.replaceAll('/', '%2F') + query, { ...options, redirect: 'manual' });
}

/**
 * Sends a request once, and resolves to the whole response: `status`, `headers` and `bytes`. Throws a Refusal unless it
 * succeeds, and after `deadlineMs` without a byte. The events `token-needed` and `session` tell the page about logins.
 */
export async function send(path, deadlineMs, { method = 'GET', headers = {}, body } = {}) {
  const target = inKeyspace(path);
  const sentToken = token.get();
  const silence = new AbortController();
  let timer;
  const heard = () => {
    clearTimeout(timer);
    timer = setTimeout(() => silence.abort(), deadlineMs);
  };
  let response;
  try {
    heard();
    const head = await fetchExactly(target, { method, body, signal: silence.signal,
      headers: { ...headers, ...(sentToken && { Authorization: `Bearer ${sentToken}` }) } });
    const watched = head.body?.pipeThrough(new TransformStream({ transform(chunk, out) {
      heard();
      out.enqueue(chunk);
    } }));
    response = { status: head.status, headers: head.headers, redirected: head.type === 'opaqueredirect',
      bytes: new Uint8Array(await new Response(watched).arrayBuffer()) };
  } catch {
    throw new Refusal(0, silence.signal.aborted ? 'no response came in time' : 'the coordinator cannot be reached');
  } finally {
    clearTimeout(timer);
  }
  if (response.redirected || (response.status >= 300 && response.status !== 304)) throw refusal(response, sentToken);
  announce('session', { expired: false });
  return response;
}

let slowTasks = 0;

/** Runs a task for which a person waits. The event `waiting` tells the page whether any such task is slow. */
export async function awaited(task) {
  let isSlow = false;
  const timer = setTimeout(() => {
    isSlow = true;
    announce('waiting', ++slowTasks);
  }, SLOW_MS);
  try {
    return await task();
  } finally {
    clearTimeout(timer);
    if (isSlow) announce('waiting', --slowTasks);
  }
}

/** Reads for a person who waits: tries again after silence, and after a refusal for too many requests. */
export const read = path => awaited(() => send(path, READ_DEADLINES_MS[0]).catch(async refused => {
  if (refused.status !== 0 && refused.status !== 429) throw refused;
  if (refused.status) await pause(RETRY_MS);
  return send(path, READ_DEADLINES_MS[1]);
}));

/** Reads for a page that asks again and again, and so needs no second attempt. */
export const poll = (path, headers) => send(path, POLL_DEADLINE_MS, { headers });

export function jsonIn(response) {
  const body = parsed(textIn(response));
  if (body === null) throw new Refusal(502, 'the response is not JSON; a proxy may have sent it');
  return body;
}

export const readJson = path => read(path).then(jsonIn);

export const pollJson = path => poll(path).then(jsonIn);

// Browsers fold '.' and '..' between slashes, which are parts of a key like any other. Only then slashes are escaped,
// since some proxies refuse that.
const FOLDED = /(^|\/)\.{1,2}(\/|$)/;

/** The path of a key or of a lock: `base` is /v1/kv/ or /v1/locks/. */
export function path(base, name) {
  if (name === '.' || name === '..') throw invalid(`browsers cannot ask for '${name}'; use the ashlar command`);
  return base + (FOLDED.test(name) ? encodeURIComponent(name) : name.split('/').map(encodeURIComponent).join('/'));
}

// Requests to the coordinator that served this page, with the token of this tab.

const TOKEN = 'token';

export const token = {
  get: () => sessionStorage.getItem(TOKEN) ?? '',
  set: text => (text ? sessionStorage.setItem(TOKEN, text) : sessionStorage.removeItem(TOKEN)),
};

/**
 * The keyspace of the key browser; null for the keys of /v1/kv. It is in the query of the page, so another keyspace loads the page
 * again, and an import or a deletion in progress cannot continue in the wrong one.
 */
export const keyspace = new URLSearchParams(location.search).get('keyspace');

/** The address of the key browser for a keyspace, or for the keys of /v1/kv without a name. */
export const keysOf = name => `${location.pathname}${name ? `?keyspace=${name}` : ''}#/keys/`;

function inKeyspace(path) {
  if (keyspace === null || !/^\/v1\/(kv|batch|history)\b/.test(path)) return path;
  if (!/^[a-z][-a-z0-9]*$/.test(keyspace)) throw new Refusal(0, `'${keyspace}' is not the name of a keyspace`);
  return `/v1/keyspaces/${keyspace}${path.slice('/v1'.length)}`;
}

/** An answer that is no success, with the server's own words. `status` is 0 when there was none. */
export class Refusal extends Error {
  constructor(status, detail) {
    super(detail);
    this.status = status;
  }
}

async function refusal(answer, sentToken) {
  if (answer.type === 'opaqueredirect') {
    return new Refusal(302, 'a proxy redirected this request, and nothing was changed. Reload the page to log in again. '
      + 'If only keys with // or a leading / fail, the proxy must keep paths unchanged (proxyRawPath in oauth2-proxy)');
  }
  const problem = await answer.json().catch(() => ({}));
  if (answer.status === 401) {
    const challenge = answer.headers.get('WWW-Authenticate') ?? '';
    // A login proxy such as oauth2-proxy has refused the request itself.
    if (!problem.code) {
      dispatchEvent(new CustomEvent('session', { detail: { expired: true } }));
      return new Refusal(401, 'your session has expired');
    }
    if (sentToken) token.set('');
    const ofProxy = !sentToken && challenge.includes('invalid_token');
    const reason = sentToken ? 'The cluster does not accept this token.'
      : ofProxy ? `The cluster does not accept your login: ${problem.detail}. Reload the page to log in again.` : '';
    dispatchEvent(new CustomEvent('token-needed', { detail: { reason } }));
  }
  return new Refusal(answer.status, problem.detail ?? `the response had status ${answer.status}`);
}

/**
 * Follows no redirect: a proxy that cleans paths redirects the key a//b to the key a/b. After such a redirect, the slashes of the
 * key are escaped.
 */
async function send(target, options) {
  const answer = await fetch(target, { ...options, redirect: 'manual' });
  const [, base, name, query] = /^(\/v1(?:\/keyspaces\/[^/]+)?\/(?:kv|locks)\/)([^?]*)(.*)$/.exec(target) ?? [];
  if (answer.type !== 'opaqueredirect' || !/(^|\/)\//.test(name ?? '')) return answer;
  return fetch(base + name.replaceAll('/', '%2F') + query, { ...options, redirect: 'manual' });
}

/**
 * Sends a request; throws a Refusal unless it succeeds. Tells the page (event `token-needed`) when the token is missing or not
 * valid. Such a token is forgotten: the cluster slows an address from which many of them come. The event `session` tells whether
 * the session at a login proxy has expired.
 */
export async function ask(path, { method = 'GET', headers = {}, body } = {}) {
  const sent = new Headers(headers);
  if (token.get()) sent.set('Authorization', `Bearer ${token.get()}`);
  const target = inKeyspace(path);
  let answer;
  try {
    answer = await send(target, { method, body, headers: sent });
  } catch (lost) {
    throw new Refusal(0, method === 'GET' ? 'the coordinator does not respond'
      : 'the coordinator did not respond; the outcome is unknown');
  }
  if (!answer.ok) throw await refusal(answer, sent.has('Authorization'));
  dispatchEvent(new CustomEvent('session', { detail: { expired: false } }));
  return answer;
}

export const json = async (path, options) => (await ask(path, options)).json();

// Browsers fold '.' and '..' between slashes, which are parts of a key like any other. Only then slashes are escaped, since
// some proxies refuse that.
const FOLDED = /(^|\/)\.{1,2}(\/|$)/;

/** The path of a key or of a lock: `base` is /v1/kv/ or /v1/locks/. */
export function path(base, name) {
  if (name === '.' || name === '..') throw new Refusal(0, `browsers cannot ask for '${name}'; use the ashlar command`);
  return base + (FOLDED.test(name) ? encodeURIComponent(name) : name.split('/').map(encodeURIComponent).join('/'));
}

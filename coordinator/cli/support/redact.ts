const removed = '[removed]';

/** What may be secret or personal in settings, events and logs, each with its replacement. */
const secrets: readonly (readonly [RegExp, string])[] = [
  [/-----BEGIN [A-Z ]*PRIVATE KEY-----.*?-----END [A-Z ]*PRIVATE KEY-----/gs, removed],
  // The commands of applications and their output can have secrets in any form.
  [/(a cron job of \S+ failed: |release r\d+ of \S+ failed\b[^:\n]*: ).*/g, `$1${removed}`],
  [/(--[\w-]{0,30}(?:token|key|secret) )\S+/gi, `$1${removed}`],
  [/\bmuster1\.[\w.-]+/g, removed],
  // The account, the path and the query of a URL. The path of a webhook is its password.
  [/\b([a-z][a-z\d+]{0,20}:\/\/)(?:[^\s"]{0,500}@)?([^\s/"@?]+)(?:(\/)(?=[\s"]|$)|[/?][^\s"]+)?/gi, '$1$2$3'],
  [
    /((?:password|passwd|pwd|pass|secret|token|key)["']?\s?(?:=>|[=:])\s?)(?:\\?"[^"]*"|'[^']*'|[^\s,"]+)/gi,
    `$1"${removed}"`,
  ],
  [/(identified (?:by|via|with) |authorization: |--password |password\().*/gi, `$1${removed}`],
  [/[\w.+-]{1,64}@(?![\w-]+\.(?:muster|service)\b)[\w-]+(?:\.[\w-]+)*\.[a-z]{2,}\b/gi, removed],
];

/** Removes passwords, tokens, keys and mail addresses. Names and addresses of machines stay: they are needed to help. */
export function redact(text: string): string {
  return secrets.reduce((rest, [secret, replacement]) => rest.replaceAll(secret, replacement), text);
}

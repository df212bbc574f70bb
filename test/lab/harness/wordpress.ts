import type { Page } from 'playwright-core';
import type { LabMachine } from './machine.ts';
import { type Examples, examplesFrom } from './manual.ts';
import { muster } from './operator.ts';
import { ownCertificate } from './own-certificate.ts';

/** The domain of docs/wordpress.md. */
export const blogHost = 'blog.example';
const home = `https://${blogHost}`;

/** The folder in which the commands of docs/wordpress.md run. */
const workshop = '/root/wordpress';

/** Part of the second release. */
const later = 'blog/wp-content/mu-plugins/caches.php';

/** Part of the release with an object cache. */
const objectCache = 'blog/wp-content/object-cache.php';

/** Installs PHP packages and unpacks 2,600 files, on machines that share two cores. */
const deployMs = 420_000;

/** A page of the WordPress administration takes a second or two on these machines. */
const pageMs = 60_000;

const anna = { name: 'anna', password: 'correct horse battery staple 42' } as const;

/** Gives the cluster a certificate for the blog. Returns the certificate of its authority. */
export async function certifyBlog(machine: LabMachine): Promise<string> {
  const { certificate, key, authority } = await ownCertificate(machine, 'blog', blogHost);
  await muster(machine, 'cert', 'set', '--certificate', certificate, '--key', key);
  return authority;
}

/**
 * Follows docs/wordpress.md up to the first release, without the files of these paths. Returns the examples of the
 * page.
 */
export async function deployBlog(machine: LabMachine, without: readonly string[] = []): Promise<Examples> {
  const copied = await examplesFrom('wordpress');
  const [fetch = '', deploy = ''] = copied.commands;
  await machine.exec(['mkdir', '-p', workshop]);
  await shell(machine, fetch);
  for (const [path, text] of copied.files) {
    if (![later, objectCache, ...without].includes(path))
      await machine.writeFile(`${workshop}/${path}`, text);
  }
  await shell(machine, deploy);
  return copied;
}

/** Deploys the second release of docs/wordpress.md, whose pages may be cached. */
export async function deployCachedBlog(machine: LabMachine, { files, commands }: Examples): Promise<void> {
  const text = files.get(later);
  if (text === undefined) throw new Error(`docs/wordpress.md has no ${later}`);
  await machine.writeFile(`${workshop}/${later}`, text);
  await shell(machine, commands[3] ?? '');
}

/** Deploys a release with the object cache, as docs/wordpress.md says. `plugin`: a folder of the host with redis-cache. */
export async function deployObjectCache(machine: LabMachine, plugin: string): Promise<void> {
  await machine.put(plugin, `${workshop}/blog/wp-content/plugins/redis-cache`);
  const { files, commands } = await examplesFrom('wordpress');
  await machine.writeFile(`${workshop}/${objectCache}`, files.get(objectCache) ?? '');
  await shell(machine, commands[2] ?? '');
}

async function shell(machine: LabMachine, commands: string): Promise<void> {
  await machine.exec(['sh', '-euc', `cd ${workshop}\n${commands}`], { timeoutMs: deployMs });
}

/** Fills in the setup form of a new WordPress. */
export async function setUp(page: Page, title: string): Promise<void> {
  page.setDefaultTimeout(pageMs);
  await open(page, '/');
  // The page suggests a password after its password check has loaded, and moves the focus there. Typing must not start earlier.
  await page.waitForFunction(`document.querySelector('#pass1').value !== ''`);
  await page.fill('#weblog_title', title);
  await page.fill('#user_login', anna.name);
  await page.fill('#pass1', anna.password);
  await page.fill('#admin_email', `${anna.name}@${blogHost}`);
  await page.click('#submit');
  await page.waitForSelector('a[href*="wp-login.php"]');
}

export async function signIn(page: Page): Promise<void> {
  await open(page, '/wp-login.php');
  // After 200 ms, the page moves the focus to this field. Typing must not start earlier.
  await page.waitForFunction(`document.activeElement?.id === 'user_login'`);
  await page.fill('#user_login', anna.name);
  await page.fill('#user_pass', anna.password);
  await page.click('#wp-submit');
  await page.waitForSelector('#wpadminbar');
}

/** Selects URLs with the name of the post. There are no such files, so WordPress has to answer them. */
export async function nameAddresses(page: Page): Promise<void> {
  await open(page, '/wp-admin/options-permalink.php');
  await page.check('input[name=selection][value="/%postname%/"]');
  await page.click('#submit');
  await page.waitForSelector('#setting-error-settings_updated');
}

/** Writes a post with a picture in the editor and publishes it. Returns the URL paths of both. */
export async function publish(
  page: Page,
  post: { readonly title: string; readonly text: string; readonly picture: string },
): Promise<{ readonly post: string; readonly picture: string }> {
  await open(page, '/wp-admin/post-new.php');
  await page.waitForSelector('.edit-post-welcome-guide');
  await page.keyboard.press('Escape');
  // Later versions of WordPress show the post in a frame.
  const shown = await page.waitForSelector('.editor-post-title__input, iframe[name="editor-canvas"]');
  const editor = (await shown.contentFrame()) ?? page.mainFrame();
  await editor.fill('.editor-post-title__input', post.title);
  await page.keyboard.press('Enter');
  await page.keyboard.type(post.text);
  await page.keyboard.press('Enter');
  await page.keyboard.type('/image');
  await page.waitForSelector('.components-autocomplete__result');
  await page.keyboard.press('Enter');
  await editor.setInputFiles('.block-editor-media-placeholder input[type=file]', post.picture);
  const picture = editor.locator('.wp-block-image img[src^="https://"]');
  const source = await picture.getAttribute('src');
  await page.click('.editor-post-publish-panel__toggle');
  await page.click('.editor-post-publish-panel .editor-post-publish-button');
  const address = await page.getAttribute('.post-publish-panel__postpublish-header a', 'href');
  return { post: new URL(address ?? '').pathname, picture: new URL(source ?? '').pathname };
}

/** The width of the picture in a post, as the browser displays it. */
export async function pictureWidth(page: Page, post: string): Promise<number> {
  await open(page, post);
  return page.evaluate(
    `(async () => { const it = document.querySelector('.wp-block-image img'); await it.decode(); return it.naturalWidth; })()`,
  );
}

/** Sends the comment form of a post. */
export async function comment(page: Page, post: string, text: string): Promise<void> {
  await open(page, post);
  await page.fill('#comment', text);
  await page.click('#commentform [type=submit]');
  await page.waitForSelector(`.wp-block-comment-content:has-text("${text}")`);
}

/** The cookies of a signed-in browser, as a Cookie header. */
export async function cookiesOf(page: Page): Promise<string> {
  const cookies = await page.context().cookies(`${home}/wp-admin/`);
  return cookies.map(({ name, value }) => `${name}=${value}`).join('; ');
}

/** Does not wait for external pictures, because the lab cannot reach wordpress.org. */
async function open(page: Page, path: string): Promise<void> {
  await page.goto(`${home}${path}`, { waitUntil: 'domcontentloaded' });
}

/** The results of comments that were written one after another. */
interface Comments {
  /** The texts of the accepted comments. */
  readonly kept: readonly string[];
  /** The answers to the other comments. */
  readonly refused: readonly string[];
  readonly longestMs: number;
}

/** Several comments a second. */
const betweenCommentsMs = 200;

/** Writes one comment after another on a post. WordPress allows this rate only for signed-in users. */
export async function keepCommenting(page: Page, post: string): Promise<{ stop(): Promise<Comments> }> {
  await open(page, post);
  await page.evaluate(`void (window.commenting = (${commenting})(${String(betweenCommentsMs)}))`);
  return {
    stop: () => page.evaluate<Comments>('(window.goOn = false, window.commenting)'),
  };
}

/** Runs in the page. WordPress answers an accepted comment with a redirect. */
const commenting = `async (pauseMs) => {
  window.goOn = true;
  const comment_post_ID = document.querySelector('#comment_post_ID').value;
  const kept = [], refused = [];
  let longestMs = 0;
  for (let number = 1; window.goOn; number += 1) {
    const comment = 'Comment number ' + number + '.';
    const begun = performance.now();
    const body = new URLSearchParams({ comment, comment_post_ID });
    const answer = await fetch('/wp-comments-post.php', { method: 'POST', redirect: 'manual', body });
    longestMs = Math.max(longestMs, Math.round(performance.now() - begun));
    if (answer.type === 'opaqueredirect') kept.push(comment);
    else refused.push(comment + ' ' + answer.status + ' ' + (await answer.text()).slice(0, 200));
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  }
  return { kept, refused, longestMs };
}`;

/** The results of saving a post repeatedly. */
interface Saves {
  readonly count: number;
  /** The title that was saved last. */
  readonly title: string;
  /** The errors that the editor showed. */
  readonly errors: readonly string[];
  readonly longestMs: number;
}

/**
 * Opens the first post of a new WordPress in the editor, and saves it with one title after another. This does the same
 * as the editor's button.
 */
export async function keepSaving(page: Page): Promise<{ stop(): Promise<Saves> }> {
  await open(page, '/wp-admin/post.php?post=1&action=edit');
  await page.waitForFunction(`window.wp?.data?.select('core/editor')?.getCurrentPostId() === 1`);
  await page.evaluate(`void (window.saving = (${saving})())`);
  return { stop: () => page.evaluate<Saves>('(window.goOn = false, window.saving)') };
}

/** Runs in the page. */
const saving = `async () => {
  window.goOn = true;
  const errors = [];
  let [count, title, longestMs] = [0, '', 0];
  while (window.goOn) {
    count += 1;
    title = 'Title number ' + count;
    const begun = performance.now();
    wp.data.dispatch('core/editor').editPost({ title });
    await wp.data.dispatch('core/editor').savePost();
    longestMs = Math.max(longestMs, Math.round(performance.now() - begun));
    const notices = wp.data.select('core/notices').getNotices();
    for (const { status, content } of notices) if (status === 'error') errors.push(title + ': ' + content);
  }
  return { count, title, errors, longestMs };
}`;

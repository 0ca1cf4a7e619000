// What the scripts of BrowserScript.java import.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { chromium } from 'playwright-core';

const NO_OWN_TRAFFIC = ['--disable-background-networking', '--disable-component-update', '--disable-sync', '--disable-quic'];
const WAIT_MILLIS = 30_000;

/**
 * Runs the body with a headless Chromium, and fails if a page threw or broke its Content-Security-Policy.
 *
 * @param {(open: (url: string, options?: import('playwright-core').BrowserContextOptions) => Promise<import('playwright-core').Page>)
 *   => Promise<void>} body gets a function that opens a page with cookies and storage of its own
 */
export async function withBrowser(body) {
  const browser = await chromium.launch({ executablePath: process.env.CHROMIUM, args: [...NO_OWN_TRAFFIC, '--no-first-run'] });
  /** @type {string[]} */
  const faults = [];
  try {
    await body(async (url, options) => {
      const context = await browser.newContext({ viewport: { width: 1280, height: 800 }, locale: 'en-GB', ...options });
      context.setDefaultTimeout(WAIT_MILLIS);
      const page = await context.newPage();
      page.on('pageerror', (error) => faults.push(error.stack ?? error.message));
      page.on('console', (message) => {
        if (/Content Security Policy|TrustedHTML/.test(message.text())) {
          faults.push(message.text());
        }
      });
      await page.goto(url);
      return page;
    });
  } finally {
    await browser.close();
    for (const fault of faults) {
      console.error(fault);
    }
  }
  assert.deepEqual(faults, []);
}

/**
 * Lets the test in Java take the step of this name, and waits until it has.
 *
 * @param {string} name
 */
export async function step(name) {
  console.log(`step: ${name}`);
  await once(process.stdin.resume(), 'data');
  process.stdin.pause();
}

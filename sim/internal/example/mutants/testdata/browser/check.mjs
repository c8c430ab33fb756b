// Usage: node check.mjs MODULES PAGES [SHOTS]. Opens the pages of sim/internal/example/mutants in Chromium, uses them as people
// do, and ends with status 1 if something is wrong. With SHOTS it also takes the screenshots of the documentation.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

const [modules, pages, shots] = process.argv.slice(2);
const { chromium } = createRequire(join(modules, 'package.json'))('playwright-core');
const found = execFileSync('sh', ['-c', 'command -v chromium || command -v chromium-browser || command -v google-chrome']);
const browser = await chromium.launch({
  executablePath: found.toString().trim(),
  args: ['--disable-quic', '--disable-background-networking', '--disable-component-update', '--disable-sync'],
});

const problems = []; // what pages said on the console, or asked of the network
// open shows a page and waits until it is drawn.
async function open(name, options = {}) {
  const context = await browser.newContext({ viewport: { width: 1300, height: 900 }, ...options });
  const page = await context.newPage();
  page.on('console', m => problems.push(`${name}: ${m.text()}`));
  page.on('pageerror', e => problems.push(`${name}: ${e.stack}`));
  page.on('request', r => r.url().startsWith('file:') || problems.push(`${name}: asks for ${r.url()}`));
  await page.goto(pathToFileURL(join(pages, name + '.html')).href);
  for (const frame of page.frames().slice(name.startsWith('report') ? 1 : 0)) await frame.waitForSelector('body[data-drawn]');
  return page;
}
const cursor = page => page.locator('#events .on');
const colour = (page, name) => page.evaluate(name => {
  const probe = document.createElement('i');
  probe.style.color = getComputedStyle(document.documentElement).getPropertyValue('--' + name);
  document.body.append(probe);
  const [r, g, b] = getComputedStyle(probe).color.match(/\d+/g).map(Number);
  probe.remove();
  return .2126 * r + .7152 * g + .0722 * b;
}, name);

const checks = {
  async 'a lost record is red, and the cursor is at the cause'() {
    const page = await open('commit-first');
    assert.match(await page.locator('h1').textContent(), /^landing\/0 committed learning\.progress\/0@3 when/);
    assert.ok(await page.locator('#picture path.lost').count() > 0);
    assert.match(await cursor(page).getAttribute('class'), /cause/);
    assert.match(await cursor(page).textContent(), /landing\/0 commits offset 3 of learning\.progress\/0/);
    assert.match(await page.locator('#state').textContent(), /committed @3.*lost: @0@1@2/);
  },
  async 'the story is above the picture, and moves its cursor'() {
    const page = await open('story');
    const story = await page.locator('#story').boundingBox();
    assert.ok(story.y + story.height <= (await page.locator('#picture').boundingBox()).y);
    assert.equal(await cursor(page).getAttribute('data-event'), '2');
    await page.locator('#story .usual').nth(4).click();
    assert.equal(await cursor(page).getAttribute('data-event'), '4');
    await page.locator('#story button').first().press('Enter');
    assert.equal(await cursor(page).getAttribute('data-event'), '0');
    assert.equal(await page.locator('#story [aria-current=true]').getAttribute('data-event'), '0');
  },
  async 'markup stays text, and long texts neither overlap nor widen the page'() {
    for (const width of [420, 820, 1300]) {
      const page = await open('story', { viewport: { width, height: 800 } });
      assert.equal(await page.locator('img').count(), 0);
      assert.equal(await page.locator('#story .printed button').textContent(), '"><img src=x></script>');
      assert.ok(await page.evaluate(() => document.documentElement.scrollWidth) <= width, `${width} px: it scrolls sideways`);
      const names = await page.$$eval('#events text', all => all.map(e => e.getBoundingClientRect().toJSON()));
      assert.equal(names.length, 6);
      names.slice(1).forEach((name, i) => assert.ok(name.left >= names[i].right, `${width} px: lane ${i} overlaps the next`));
    }
  },
  async 'a run that held has no red'() {
    const page = await open('held');
    assert.match(await page.locator('h1').textContent(), /held/);
    assert.equal(await page.locator('#picture path.lost').count(), 0);
    assert.ok(await page.locator('#picture path.kept').count() > 0);
  },
  async 'a history without events is no error'() { await open('empty'); },
  async 'keys move the cursor'() {
    const page = await open('zombie-overwrite');
    const cause = await cursor(page).textContent();
    assert.match(cause, /landing\/0 calls put/);
    await page.keyboard.press('ArrowLeft');
    const before = await cursor(page).textContent();
    assert.notEqual(before, cause);
    await page.keyboard.press('ArrowRight');
    assert.equal(await cursor(page).textContent(), cause);
    await page.keyboard.press('Home');
    assert.match(await cursor(page).textContent(), /landing\/0 starts/);
    await page.keyboard.press('w');
    assert.equal(await cursor(page).textContent(), cause);
  },
  async 'the filter finds events'() {
    const page = await open('commit-first');
    await page.keyboard.press('/');
    await page.keyboard.type('commits landing/0');
    const rows = await page.locator('#events [data-event] b').allTextContents();
    assert.ok(rows.length > 1 && rows.every(r => /landing\/0.*commit/.test(r)), rows.join('\n'));
    await page.keyboard.press('Escape');
    assert.equal(await page.locator('#filter').inputValue(), '');
  },
  async 'a record can be followed, by mouse and by keyboard'() {
    const page = await open('stale-rewind');
    await page.locator('#state button').first().focus();
    await page.keyboard.press('Enter');
    assert.equal(await page.locator('#filter').inputValue(), 'ev-003-a85a');
    assert.equal(await page.locator('#picture path.follow').count(), 2, 'it is in the input and in the output');
    assert.ok(await page.locator('#events [data-event]').count() > 4);
    await page.keyboard.press('Escape');
    assert.equal(await page.locator('#picture path.follow').count(), 0);
    const box = await page.locator('#picture path.duplicate').first().boundingBox();
    await page.mouse.click(box.x + box.width - 4, box.y + box.height / 2);
    assert.notEqual(await page.locator('#filter').inputValue(), '');
  },
  async 'the cursor can be dragged'() {
    const page = await open('commit-first');
    const box = await page.locator('#picture').boundingBox();
    await page.mouse.move(box.x + box.width - 5, box.y + 30);
    await page.mouse.down();
    await page.mouse.move(box.x + box.width - 8, box.y + 30);
    await page.mouse.up();
    assert.doesNotMatch(await cursor(page).getAttribute('class'), /cause/);
  },
  async 'it is readable in light, in dark, without colours, and 420 px wide'() {
    for (const colorScheme of ['light', 'dark']) {
      const page = await open('commit-last', { colorScheme, viewport: { width: 420, height: 800 } });
      assert.ok(await page.evaluate(() => document.documentElement.scrollWidth) <= 420, 'it scrolls sideways');
      const marks = await Promise.all(['log', 'read', 'kept', 'lost', 'bg'].map(c => colour(page, c)));
      marks.sort((a, b) => a - b).forEach((m, i) => assert.ok(i === 0 || m - marks[i - 1] > 9, `${colorScheme}: ${marks}`));
    }
  },
  async 'a report cuts nothing off at 1,280 and 400 px, and is readable in light and in dark'() {
    for (const name of ['report-held', 'report-broken']) for (const width of [1280, 400]) for (const colorScheme of ['light', 'dark']) {
      const page = await open(name, { colorScheme, viewport: { width, height: 800 } }), where = `${name}, ${width} px, ${colorScheme}`;
      assert.ok((await page.locator('h1').boundingBox()).y < 200, where);
      assert.equal(await page.locator('img').count(), 0);
      for (const summary of await page.locator('.cover summary').all()) await summary.click();
      assert.deepEqual(await page.$$eval('h1, p, pre:not(.log), dd, svg, td, th, iframe', (all, width) =>
        all.filter(e => e.getBoundingClientRect().right > width).map(e => e.outerHTML.slice(0, 80)), width), [], where);
      assert.doesNotMatch(await page.locator('.cover table').last().textContent(), /not planned/);
      assert.ok(await page.locator('.life svg').isVisible(), where);
      const [text, ground, verdict] = await Promise.all(['fg', 'bg', name.slice(7)].map(c => colour(page, c)));
      assert.ok(Math.abs(text - ground) > 150 && Math.abs(verdict - ground) > 100 && ground > 128 === (colorScheme === 'light'), where);
    }
  },
  async 'a report has its bounds, the schedule of a cell, and the whole picture of each problem'() {
    const held = await open('report-held', { viewport: { width: 400, height: 800 } });
    assert.match(await held.locator('#bounds').textContent(), /up to.*a server down for 65m/);
    await held.locator('.cover td > button').first().click();
    assert.match(await held.locator(':popover-open').textContent(), /The test killed/);
    const page = await open('report-broken');
    assert.deepEqual((await page.locator('.problem h2').allTextContents()).map(h => h.split(': ')[1]).sort(), ['commits first', 'goes on after an error']);
    await page.waitForFunction(() => [...document.querySelectorAll('iframe')].every(f => f.contentDocument.documentElement.offsetHeight <= f.clientHeight));
    for (const frame of page.frames().slice(1)) assert.ok(await frame.locator('#picture path.lost').count() > 0);
  },
  async 'every control has a label'() {
    const page = await open('commit-first');
    const bare = await page.$$eval('button, input, [tabindex]', all => all.filter(e => !(e.ariaLabel || e.textContent.trim())).length);
    assert.equal(bare, 0);
  },
  async 'a long run is drawn at once'() {
    const times = [];
    let page;
    for (let i = 0; i < 5; i++) {
      page = await open('long');
      times.push(Number(await page.locator('body').getAttribute('data-drawn')));
    }
    const events = await page.evaluate(() => E.length), elements = await page.evaluate(() => document.querySelectorAll('*').length);
    const size = statSync(join(pages, 'long.html')).size, median = times.sort((a, b) => a - b)[2];
    console.log(`${events} events: ${size} bytes, drawn after ${median} ms, ${elements} elements`);
    assert.ok(events >= 3000 && size < 1e6 && median < 2000 && elements < 20000);
  },
};

let wrong = 0;
for (const [what, check] of Object.entries(checks)) {
  try {
    await check();
    assert.deepEqual(problems.splice(0), []);
    console.log('ok   ', what);
  } catch (e) {
    wrong++;
    console.log('WRONG', what, '\n', e.stack);
  }
}
for (const [name, height] of Object.entries(shots ? { bill: 800, 'zombie-overwrite': 480, 'stale-rewind': 880 } : {})) {
  const page = await open(name, { viewport: { width: 1100, height } });
  await page.screenshot({ path: join(shots, name + '.png') });
}
await browser.close();
process.exitCode = wrong ? 1 : 0;

// A tab of headless Chromium that collects what goes wrong in it.

import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { stripVTControlCharacters } from "node:util";
import { chromium, type Page } from "playwright-core";

const SCREEN = { width: 1600, height: 900 };
const ACTION_MS = 60_000;
/** For all retries together: enough for two scrapes and the rules that follow them. */
const PATIENCE_MS = 360_000;

function findChromium() {
  const folders = (process.env.PATH ?? "").split(delimiter);
  const candidates = ["chromium", "chromium-browser", "google-chrome"].flatMap((name) =>
    folders.map((folder) => join(folder, name)),
  );
  const found = process.env.SHOP_CHROMIUM ?? candidates.find(existsSync);
  if (!found) throw new Error("Chromium is not on the PATH. Install it, or set SHOP_CHROMIUM to its program.");
  return found;
}

export class Tab {
  readonly problems: string[] = [];
  private errors = new Set<string>();
  private patience = PATIENCE_MS;

  private constructor(
    readonly page: Page,
    private screenshots?: string,
  ) {
    page.setDefaultTimeout(ACTION_MS);
    page.on("pageerror", (error) => this.errors.add(error.message));
    page.on("console", (message) => {
      if (message.type() === "error") this.errors.add(`${message.text()} ${message.location().url.split("?")[0]}`);
    });
  }

  static async open(baseURL: string, screenshots?: string) {
    const args = [
      "--disable-gpu",
      "--disable-quic",
      "--no-proxy-server",
      "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
    ];
    const browser = await chromium.launch({ executablePath: findChromium(), args });
    return new Tab(
      await browser.newPage({
        baseURL,
        viewport: SCREEN,
        colorScheme: "dark",
        locale: "en-GB",
        reducedMotion: "reduce",
      }),
      screenshots,
    );
  }

  /** Repeats an attempt until it finds no problems, or keeps those of the last one. */
  async expect(what: string, attempt: () => Promise<string[] | void>) {
    for (;;) {
      const started = Date.now();
      const found = await attempt().catch((error) => [
        `${what}: ${stripVTControlCharacters(error.message).replace(/\s+/g, " ")}`,
      ]);
      const problems = [...(found ?? []), ...[...this.errors].map((error) => `${what}: console error: ${error}`)];
      this.errors.clear();
      // The check has failed by then, and a page that never loads must not cost a minute for each step.
      if (problems.length > 0 && this.patience <= 0) this.page.setDefaultTimeout(ACTION_MS / 4);
      if (problems.length === 0 || this.patience <= 0) return void this.problems.push(...problems);
      await setTimeout(5000);
      // The next attempt loads the page anew, so an error that comes only once per load comes again.
      await this.page.goto("about:blank");
      this.patience -= Date.now() - started;
    }
  }

  /** Opens a page from the menu. */
  async visit(path: string) {
    if (this.page.url() === "about:blank") await this.page.goto(`${path}?refresh=`);
    else await this.page.locator(`nav a[href^="${path}?"]`).click();
    await this.page.locator(`nav a[href^="${path}?"][aria-current=page]`).waitFor();
    await this.settled();
  }

  async settled() {
    await this.page.locator("[aria-busy=true]").first().waitFor({ state: "detached" });
  }

  async screenshot(name: string, fullPage = false) {
    if (this.screenshots) await this.page.screenshot({ path: join(this.screenshots, `${name}.png`), fullPage });
  }
}

/**
 * Does random things to a study in a real browser. Each typed text has a number of its own, so whatever the page does with it,
 * the text is either in a field of its step, or in the list of what was not carried over.
 */
import { join } from "node:path";
import * as fc from "fast-check";
import type { Page } from "playwright-core";
import { afterAll, describe, expect, it } from "vitest";
import { NO_BROWSER, useBrowser } from "../../report/browser.ts";
import { Workspace } from "../cli/harness.ts";
import { button, currentStep, downloadTo, dropFile, IDLE, PAGE, press, sendFile } from "./page-driver.ts";

const FORMS = ["Services", "Sites", "Values"] as const;
type Form = (typeof FORMS)[number];

const TABLES = [
  "name,replicas,cpu,memory,profile\nweb,2,100m,1Gi,stateless\ndb,3,100m,1Gi,patroni\n",
  "name,replicas,cpu,memory,profile\nweb,3,100m,1Gi,stateless\n",
];
/** The fields of each form in which any number of three digits is valid, with what follows it. */
const FIELDS: Readonly<Record<Form, { readonly selector: string; readonly suffix: string }>> = {
  Services: { selector: "td[data-column=cpu] input", suffix: "m" },
  Sites: { selector: "[name=centres], [name=name]", suffix: "x" },
  Values: { selector: 'input:is([name^="People/"], [name^="Data/size"], [name^="Nodes/price"])', suffix: "" },
};
const INVALID = "=?";

const typing = fc.record({
  kind: fc.constant("type"),
  form: fc.constantFrom<Form>("Services", "Sites", "Values", "Values"),
  field: fc.nat(),
  isValid: fc.constantFrom(true, true, true, false),
});
const action = fc.oneof(
  { weight: 4, arbitrary: typing },
  { weight: 4, arbitrary: fc.record({ kind: fc.constantFrom("back", "back", "forward") }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant("upload"), table: fc.nat(TABLES.length - 1) }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant("reopen") }) },
);
const ACTIONS = await fc.sample(action, { numRuns: Number(process.env.SEATRIAL_CASES ?? 30) });

describe.skipIf(NO_BROWSER)("what is typed into a study", { timeout: 900_000 }, () => {
  const open = useBrowser();
  const workspace = new Workspace();
  afterAll(() => workspace.remove());

  it("outlasts random edits, Back, Forward, uploads and a reopened download, unless the page names it", async () => {
    const page = await open(PAGE, { hash: IDLE });
    const user = new User(page);
    const tables = TABLES.map((text, index) =>
      join(workspace.folder, workspace.write(`table-${index}.csv`, text)),
    );
    await dropFile(page, join(workspace.folder, "table-0.csv"));
    for (const name of ["Continue", "Continue"]) await press(page, name);
    for (const next of ACTIONS) {
      user.log.push(JSON.stringify(next));
      if (next.kind === "type") await user.type(next.form, next.field, next.isValid);
      else if (next.kind === "upload") await user.leave(() => sendFile(page, String(tables[next.table])));
      else if (next.kind === "reopen") await user.reopen(join(workspace.folder, "study.zip"));
      else await user.travel(next.kind === "back" ? -1 : 1);
    }
    for (const form of FORMS) await user.reach(form);
    expect(user.checked.size).toBeGreaterThan(5);
  });
});

class User {
  readonly log: string[] = [];
  /** The texts that were found again, or named, in a later view. */
  readonly checked = new Set<string>();
  readonly #page: Page;
  readonly #typed = new Map<string, Form>();
  #number = 100;

  constructor(page: Page) {
    this.#page = page;
  }

  async type(form: Form, index: number, isValid: boolean): Promise<void> {
    await this.reach(form);
    const { selector, suffix } = FIELDS[form];
    await this.#unfold();
    const fields = await this.#page.locator("#step").locator(selector).filter({ visible: true }).all();
    const field = fields[index % fields.length];
    this.#typed.delete((await field?.inputValue()) ?? "");
    const text = `${++this.#number}${suffix}${isValid ? "" : INVALID}`;
    await field?.fill(text);
    this.#typed.set(text, form);
  }

  /** Corrects the errors on the way. */
  async reach(form: Form): Promise<void> {
    for (let step = await currentStep(this.#page); step !== form; step = await currentStep(this.#page)) {
      const position = FORMS.indexOf(step as Form);
      const isForward = position >= 0 && position < FORMS.indexOf(form);
      if (isForward) await this.#correct();
      await this.leave(() => button(this.#page, isForward ? String(FORMS[position + 1]) : form).click());
    }
    if ((await this.#page.locator(".failure").count()) === 0) return;
    await this.leave(() => button(this.#page, "Services").click());
    await this.reach(form);
  }

  /** The entries of other files are no views of this study, so the user returns from them. */
  async travel(steps: number): Promise<void> {
    const entry = () => this.#page.evaluate<number>("history.state");
    const study = await entry();
    await (steps < 0 ? this.#page.goBack() : this.#page.goForward());
    if ((await entry()) !== study) await (steps < 0 ? this.#page.goForward() : this.#page.goBack());
    await this.#page.evaluate("new Promise((done) => requestAnimationFrame(() => setTimeout(done)))");
    await this.#check();
  }

  async reopen(archive: string): Promise<void> {
    await downloadTo(this.#page, archive);
    await this.#page.goto("about:blank");
    await this.#page.goto(`file://${PAGE}${IDLE}`);
    await this.#page.waitForSelector(".failure");
    await this.leave(() => sendFile(this.#page, archive));
  }

  async leave(act: () => Promise<unknown>): Promise<void> {
    const [old] = await this.#page.locator(".view[tabindex]").elementHandles();
    await act();
    await old?.waitForElementState("hidden");
    await this.#check();
  }

  /** It does not wait for a result, which has no fields. */
  async #check(): Promise<void> {
    await this.#page.waitForSelector(
      '#step:not([aria-busy=true]), .step-bar [aria-current=step]:text-is("Result"), .view:not([inert]) .failure',
    );
    if ((await this.#page.locator("#step").count()) === 0) return;
    const step = await currentStep(this.#page);
    const shown = await this.#texts();
    const named = (await this.#page.locator("[aria-label='Not carried over'] li").allInnerTexts()).join("\n");
    for (const [text, form] of this.#typed) {
      const isNamed = named.includes(text);
      if (isNamed) this.#typed.delete(text);
      else if (form === step)
        expect(shown, `${text} in ${form}, after\n${this.log.join("\n")}`).toContain(text);
      if (isNamed || form === step) this.checked.add(text);
    }
  }

  async #correct(): Promise<void> {
    for (const [index, text] of (await this.#texts()).entries()) {
      const form = this.#typed.get(text);
      if (form === undefined || !text.endsWith(INVALID)) continue;
      this.#typed.delete(text);
      this.#typed.set(text.replace(INVALID, ""), form);
      await this.#unfold();
      await this.#page.locator("#step input").nth(index).fill(text.replace(INVALID, ""));
    }
  }

  #texts(): Promise<string[]> {
    return this.#page.evaluate('[...document.querySelectorAll("#step input")].map(({ value }) => value)');
  }

  async #unfold(): Promise<void> {
    await this.#page.evaluate(
      'for (const fold of document.querySelectorAll("#step details")) fold.open = true',
    );
  }
}

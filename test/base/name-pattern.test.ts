import { expect, it } from "vitest";
import { namePattern } from "../../src/base/name-pattern.ts";

it("treats * as any characters and everything else as literal", () => {
  expect(namePattern("deployment/*/web").test("deployment/shop/web")).toBe(true);
  expect(namePattern("deployment/*").test("deployment/shop/web")).toBe(true);
  expect(namePattern("*").test("")).toBe(true);
  expect(namePattern("a.b").test("axb")).toBe(false);
  expect(namePattern("web*").test("my-web")).toBe(false);
  expect(namePattern("service/*[1]").test("service/x[1]")).toBe(true);
});

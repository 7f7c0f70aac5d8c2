import { createHash } from "node:crypto";
import { expect, it } from "vitest";
import { createHash as shim } from "../../../src/app/web/shims/sha256.js";

it("hashes texts of every length around a block's end as Node.js does", () => {
  const texts = [
    ...Array.from({ length: 200 }, (_, length) => "x".repeat(length)),
    "Zürich ≤ 😀\n".repeat(5000),
  ];
  for (const text of texts)
    expect(shim("sha256").update(text).digest("hex"), `${text.length}`).toBe(
      createHash("sha256").update(text).digest("hex"),
    );
});

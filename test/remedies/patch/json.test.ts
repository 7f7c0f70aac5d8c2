import { describe, expect, it } from "vitest";
import { spliceJson } from "../../../src/kube/read/json-splice.ts";
import { generatedDocument } from "../../../src/kube/read/yaml-document.ts";
import { editFile } from "../../../src/remedies/manifests/in-place.ts";

describe("an edit of JSON", () => {
  it.each([
    ["four spaces", 4, "\n"],
    ["tabs", "\t", "\n"],
    ["CRLF", 2, "\r\n"],
  ])("keeps a layout with %s", (_, indentation, newline) => {
    const textOf = (data: unknown) =>
      `${JSON.stringify(data, null, indentation)}\n`.replaceAll("\n", newline);
    const before = { gone: 1, replicas: 1, list: [{ a: '"}' }], empty: {} };
    const after = { replicas: 2, list: [{ a: '"}' }, { b: [1] }], empty: { c: { d: true } } };
    expect(spliceJson(textOf(before), before, after)).toBe(textOf(after));
  });

  it("keeps the text of unchanged values, and the line of a last scalar", () => {
    const text = '{\n  "a" : [1,2],\n  "b": {"c": 1.0},\n  "token": "x"\n}';
    const before = JSON.parse(text);
    expect(spliceJson(text, before, { ...before, b: { c: 1, d: 2 }, e: 3 })).toBe(
      '{\n  "a" : [1,2],\n  "b": {"d": 2, "c": 1.0},\n  "e": 3,\n  "token": "x"\n}',
    );
  });

  const [service, budget] = [{ kind: "Service" }, { kind: "PodDisruptionBudget" }];
  const withBudget = (data: unknown, text = JSON.stringify(data, null, 2)) => {
    const change = { original: generatedDocument("a.json", data), data, created: [budget] };
    const edited = editFile("a.json", Buffer.from(text), [change], { editsJson: true });
    return Array.isArray(edited) ? edited : JSON.parse(Buffer.from(edited.bytes).toString());
  };

  it("adds an object to a List, and makes a List of a single object", () => {
    const list = { apiVersion: "v1", kind: "List", items: [service] };
    expect(withBudget(list)).toEqual({ ...list, items: [service, budget] });
    expect(withBudget(service)).toEqual({ ...list, items: [service, budget] });
  });

  it("is refused for a typed list that needs another kind, and for a stream of objects", () => {
    expect(withBudget({ kind: "ServiceList", items: [] })).toEqual([expect.stringContaining("only a List")]);
    expect(withBudget(service, '{"kind": "Service"}\n{"kind": "Pod"}')[0]).toContain("one object");
  });
});

import { describe, expect, it } from "vitest";
import { valueAt } from "../../../src/base/units/plain-data.ts";
import { isOnPath } from "../../real-api-server.ts";
import { chart, chartFiles, rendererIn, repository } from "./support.ts";

const TEMPLATE = `apiVersion: v1
kind: ConfigMap
metadata: {name: own}
{{- /* Don't take "now for a call. */}}
{{- $now := dict "now" "a field" "d" 1 "c" 1 "b" 1 "a" 1 }}
data:
  suffix: {{ randAlphaNum 5 | lower | quote }}
  other: {{ randAlphaNum 5 | quote }}
  piped: {{ .Values.replicas | add 99 | int | randNumeric | quote }}
  id: {{ uuidv4 | quote }}
  date: {{ now | date "20060102150405" | quote }}
  year: "{{ now.Year }}"
  schedule: "{{ randInt 0 60 }} {{ randInt 2 5 }} * * *"
  order: {{ range keys $now }}{{ . }}{{ end }} {{ keys $now | first }}
  untouched: now {{ $now.now }} {{ print "now }} " \`uuidv4\` }}
`;

describe.skipIf(!isOnPath("helm"))("a chart that calls random functions and the clock", () => {
  it("has the same output in each render, with values of the form that it asks for", async () => {
    const cwd = repository({ ...chartFiles("web", "web"), "web/templates/app.yaml": TEMPLATE });
    const [first, second] = await Promise.all([rendererIn(cwd)(chart("web")), rendererIn(cwd)(chart("web"))]);
    expect(first.failure).toBeUndefined();
    const data = valueAt(first.documents[0]?.data, ["data"]);
    expect(valueAt(second.documents[0]?.data, ["data"])).toEqual(data);
    expect(data).toEqual({
      suffix: expect.stringMatching(/^[a-z]{5}$/),
      other: expect.stringMatching(/^[a-z]{5}$/),
      piped: expect.stringMatching(/^\d{100}$/),
      id: expect.stringMatching(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-a[\da-f]{3}-[\da-f]{12}$/),
      date: "20260101000000",
      year: "2026",
      schedule: "0 2 * * *",
      order: "abcdnow a",
      untouched: "now a field now }} uuidv4",
    });
    expect(valueAt(data, ["other"])).not.toBe(valueAt(data, ["suffix"]));
  });
});

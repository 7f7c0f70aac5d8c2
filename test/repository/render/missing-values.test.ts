import { expect, it } from "vitest";
import { missingValuesIn } from "../../../src/repository/render/missing-values.ts";

const AT = "Error: execution error at (web/templates/a.yaml:2:4): no host";

it.each([
  [
    '\n{{ required "no host" .Values.db.host | quote }}\n{{ required "no host" .Values.other }}',
    AT,
    ["db.host"],
  ],
  ['{{ with .Values.db }}\n{{ .host | required "no host" }}{{ end }}', AT, ["db.host"]],
  ['{{ if and .Values.on (not $.Values.host) }}\n{{ fail "no host" }}{{ end }}', AT, ["host"]],
  ['{{ if eq .Values.stage "prod" }}\n{{ fail "no host" }}{{ end }}', AT, []],
  ['{{ define "h" }}{{ required "no host" .Values.host }}{{ end }}\n{{ include "h" . }}', AT, ["host"]],
  ["", "Error: web/charts/db/templates/a.yaml:3:4 at <.Values.auth.user>:\n nil pointer", ["db.auth.user"]],
  ["", "Error: schema\n- at '/db': missing properties 'user', 'host'", ["db.host", "db.user"]],
  ["", "Error: schema\n- (root): domain is required", ["domain"]],
])("finds the missing values of %j, given %j", (template, error, expected) => {
  expect(missingValuesIn(error, new Map([["web/templates/a.yaml", template]]))).toEqual(expected);
});

import { describe, expect, it } from "vitest";
import { downloadMessage, helmMessage } from "../../../src/repository/render/helm-wording.ts";
import { kustomizeMessage } from "../../../src/repository/render/kustomize-wording.ts";

const FILE = "web/templates/a.yaml";
const CHART = new Map([
  [
    FILE,
    `{{ required "db.host is required" .Values.db.host }}
{{ $password := .Values.password | default "open sesame" | print }}
{{ fail (printf "The password %s is too short" (upper $password)) }}
{{ range .Values.list }}{{ tpl .Values.text . }}{{ end }}{{ mustFromJson "Hunter2" }}{{ include "web.name" . }}
{{ template "web.labels" . }}{{ .Values.ports.http3 }}`,
  ],
  [
    "web/templates/_checks.tpl",
    '{{ define "check" }}\n  Choose one of the modes.\n  password: Hunter2\n{{ end }}',
  ],
  ["web/values.yaml", "password: Hunter2"],
]);

describe("an error of Helm", () => {
  const at = `execution error at (${FILE}:1:3):`;
  // Verbatim from Helm.
  it.each([
    [`${at} db.host is required`, `${at} db.host is required`],
    [`${at} The password HUNT is too short`, `${at} The password … is too short`],
    [`${at} Choose one of the modes.\n  password: Hunter2`, `${at} Choose one of the modes. …`],
    [`${at} open sesame`, `${at} …`],
    [`${at} unexpected EOF`, `${at} …`],
    [
      `YAML parse error on ${FILE}: error converting YAML to JSON: yaml: unknown anchor 'unter2' referenced`,
      `YAML parse error on ${FILE}: yaml: unknown anchor …`,
    ],
    [
      "failed to parse values-0: error converting YAML to JSON: yaml: line 2: did not find expected key",
      "failed to parse values-0: yaml: line 2: did not find expected key",
    ],
    ['failed parsing --set data: key "ter" has no value', "failed parsing --set data: key … has no value"],
    [
      `${FILE}:4:9\n  executing "${FILE}" at <.Values.list>:\n    range can't iterate over hunter`,
      `${FILE}:4:9 at <.Values.list>: range can't iterate over …`,
    ],
    [
      `template: ${FILE}:4:1: executing "${FILE}" at <include "web.name" .>: error calling include: template: web/templates/_checks.tpl:2:3: executing "check" at <.Values.db.host>: nil pointer evaluating interface {}.host`,
      "web/templates/_checks.tpl:2:3 at <.Values.db.host>: nil pointer evaluating interface {}.host",
    ],
    [
      `template: ${FILE}:4:1: executing "${FILE}" at <tpl .Values.text .>: error calling tpl: cannot parse template "a{{hunter}}": template: gotpl:1: function "hunter" not defined`,
      `${FILE}:4:1 at <tpl .Values.text .>: error calling tpl: cannot parse template: function … not defined`,
    ],
    [
      `template: ${FILE}:4:1: executing "${FILE}" at <mustFromJson "Hunter2">: error calling mustFromJson: invalid character 'H'`,
      `${FILE}:4:1 at <mustFromJson …>: error calling mustFromJson: invalid character …`,
    ],
    [
      "values don't meet the specifications of the schema(s) in the following chart(s):\nweb:\n- at '/pin': maximum: got 4,711, want 3\n- at '/db/password': 'x' does not match pattern '^a'",
      "values don't meet the specifications of the schema: web: - at '/db/password': … does not match pattern '^a' - at '/pin': maximum: …, want 3",
    ],
    [
      "values don't meet the specifications of the schema(s) in the following chart(s):\nweb:\n- at '': additional properties 'replicaCount', 'http3', 'pa55word' not allowed",
      "values don't meet the specifications of the schema: web: - at '': additional properties 'http3', …, 'replicaCount' not allowed",
    ],
    [
      "values don't meet the specifications of the schema(s) in the following chart(s):\nweb:\n- (root): Additional property http3 is not allowed\n- (root): Additional property pa55word is not allowed",
      "values don't meet the specifications of the schema: web: - (root): Additional property http3 is not allowed - (root): Additional property … is not allowed",
    ],
    [
      `${FILE}:5:12\n  executing "${FILE}" at <{{template "web.labels" .}}>:\n    template "web.labels" not defined`,
      `${FILE}:5:12 … template "web.labels" not defined`,
    ],
    [
      `parse error at (${FILE}:5): unexpected "}" in operand`,
      `parse error at (${FILE}:5): unexpected "}" in operand`,
    ],
  ])("is quoted without values: %s", (printed, quoted) => {
    expect(helmMessage(`warning: ignoring Hunter2\nError: ${printed}`, CHART)).toBe(quoted);
  });

  it("is not quoted if its kind is unknown", () => {
    const message = helmMessage("Error: a new kind of error about Hunter2", CHART);
    expect(message).not.toMatch(/Hunter2|new kind/);
    expect(message).toMatchSnapshot();
  });

  it("is quoted without the URL of a download", () => {
    expect(downloadMessage("Error: failed to fetch https://a:Hunter2@b/c.tgz?t=1 : 401 Unauthorized")).toBe(
      "failed to fetch …: 401 Unauthorized",
    );
  });
});

// Verbatim from kustomize.
it.each([
  ["options.index 3 is out of bounds for value hunter", "options.index 3 is out of bounds for value …"],
  [
    "accumulating resources: accumulating resources from 'staged-1': MalformedYAMLError: yaml: unknown anchor 'x' referenced",
    "accumulating resources from 'staged-1': yaml: unknown anchor …",
  ],
  [
    'invalid Kustomization: json: unknown field "resourcs"',
    'invalid Kustomization: unknown field "resourcs"',
  ],
])("an error of kustomize is quoted by the same rule: %s", (printed, quoted) => {
  expect(kustomizeMessage(`Error: ${printed}`)).toBe(quoted);
});

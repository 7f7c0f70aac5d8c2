/** Forms of names and labels (k8s.io/apimachinery/pkg/util/validation), and the check of a field that must have one. */
import type { Field } from "../field.js";

export interface Form {
  readonly fits: (text: string) => boolean;
  /** Behind "expected ". */
  readonly expected: string;
}

const LABEL_LENGTH_MAX = 63;
const SUBDOMAIN_LENGTH_MAX = 253;
const PORT_NAME_LENGTH_MAX = 15;
const LABEL = /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/;
const SUBDOMAIN = /^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$/;
const WORD = /^([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]$/;
const PORT_NAME = /^(?=.*[a-z])[a-z0-9]([a-z0-9]|-(?!-))*$/;

/** IsDNS1123Label. */
export const DNS_LABEL: Form = {
  fits: (text) => text.length <= LABEL_LENGTH_MAX && LABEL.test(text),
  expected: "a name of lower-case letters, digits and '-', at most 63 long",
};

/** IsDNS1123Subdomain. */
export const DNS_SUBDOMAIN: Form = {
  fits: (text) => text.length <= SUBDOMAIN_LENGTH_MAX && SUBDOMAIN.test(text),
  expected: "a name of lower-case letters, digits, '-' and '.', at most 253 long",
};

/** IsQualifiedName: of labels, annotations, resources, and what refers to them. */
export const QUALIFIED_NAME: Form = {
  fits: (text) => {
    const slash = text.indexOf("/");
    const name = text.slice(slash + 1);
    return (
      (slash < 0 || DNS_SUBDOMAIN.fits(text.slice(0, slash))) &&
      name.length <= LABEL_LENGTH_MAX &&
      WORD.test(name)
    );
  },
  expected: "a key such as app or example.com/app, of letters, digits, '-', '_' and '.', at most 63 long",
};

/** IsValidLabelValue. */
export const LABEL_VALUE: Form = {
  fits: (text) => text === "" || (text.length <= LABEL_LENGTH_MAX && WORD.test(text)),
  expected: "a label's value of letters, digits, '-', '_' and '.', at most 63 long",
};

/** IsValidPortName. */
export const PORT_NAME_FORM: Form = {
  fits: (text) => text.length <= PORT_NAME_LENGTH_MAX && PORT_NAME.test(text) && !text.endsWith("-"),
  expected: "a port's name of lower-case letters, digits and '-', at most 15 long and with a letter in it",
};

const IPV4 =
  /^(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])(\.(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])){3}$/;
const IPV6 = /^[0-9a-f:]*:[0-9a-f:.]*$/i;

export const ADDRESS: Form = {
  fits: (text) => IPV4.test(text) || IPV6.test(text),
  expected: "an address such as 10.0.0.1",
};

/** Records a text that has not the form. Nothing, and what is no text, is for others to judge. */
export function expectForm(field: Field, { fits, expected }: Form): void {
  const { value } = field;
  if (typeof value !== "string" || value === "" || fits(value)) return;
  const near = value.trim().toLowerCase().replaceAll(/[_ .]/g, "-");
  field.problem(`expected ${expected}`, { suggestion: near !== value && fits(near) ? near : undefined });
}

/** The keys of a mapping; a problem stands at the member whose key is wrong. */
export function expectKeys(map: Field, { fits, expected }: Form): void {
  for (const [key, member] of map.entries()) {
    if (!fits(key))
      member.problem(`expected ${expected} as key, got ${JSON.stringify(key)}`, { hideValue: true });
  }
}

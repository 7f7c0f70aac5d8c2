/**
 * The formats of names and labels (k8s.io/apimachinery/pkg/util/validation), and functions that check fields
 * against them.
 */
import type { Field } from "../field.ts";

export interface StringFormat {
  readonly fits: (text: string) => boolean;
  /** A description of the format, which follows the word "expected" in an error message. */
  readonly expected: string;
}

const LABEL_LENGTH_MAX = 63;
const SUBDOMAIN_LENGTH_MAX = 253;
const PORT_NAME_LENGTH_MAX = 15;
const LABEL = /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/;
const SUBDOMAIN = /^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$/;
const NAME_PART = /^([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]$/;
const PORT_NAME = /^(?=.*[a-z])[a-z0-9]([a-z0-9]|-(?!-))*$/;

/** The format of a DNS label (IsDNS1123Label in apimachinery). */
export const DNS_LABEL: StringFormat = {
  fits: (text) => text.length <= LABEL_LENGTH_MAX && LABEL.test(text),
  expected: "a name of lower-case letters, digits and '-', at most 63 characters long",
};

/** The format of a DNS subdomain, which most object names must have (IsDNS1123Subdomain in apimachinery). */
export const DNS_SUBDOMAIN: StringFormat = {
  fits: (text) => text.length <= SUBDOMAIN_LENGTH_MAX && SUBDOMAIN.test(text),
  expected: "a name of lower-case letters, digits, '-' and '.', at most 253 characters long",
};

/** The format of label keys, annotation keys and resource names. See IsQualifiedName upstream. */
export const QUALIFIED_NAME: StringFormat = {
  fits: (text) => {
    const slash = text.indexOf("/");
    const name = text.slice(slash + 1);
    return (
      (slash < 0 || DNS_SUBDOMAIN.fits(text.slice(0, slash))) &&
      name.length <= LABEL_LENGTH_MAX &&
      NAME_PART.test(name)
    );
  },
  expected:
    "a key such as app or example.com/app, of letters, digits, '-', '_' and '.', at most 63 characters long",
};

/** The format of a label value (IsValidLabelValue in apimachinery). */
export const LABEL_VALUE: StringFormat = {
  fits: (text) => text === "" || (text.length <= LABEL_LENGTH_MAX && NAME_PART.test(text)),
  expected: "a label value of letters, digits, '-', '_' and '.', at most 63 characters long",
};

/** The format of a port name (IsValidPortName in apimachinery). */
export const PORT_NAME_FORMAT: StringFormat = {
  fits: (text) => text.length <= PORT_NAME_LENGTH_MAX && PORT_NAME.test(text) && !text.endsWith("-"),
  expected:
    "a port name of lower-case letters, digits and '-', with at most 15 characters and at least one letter",
};

const IPV4 =
  /^(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])(\.(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])){3}$/;
const IPV6 = /^[0-9a-f:]*:[0-9a-f:.]*$/i;

export const ADDRESS: StringFormat = {
  fits: (text) => IPV4.test(text) || IPV6.test(text),
  expected: "an IP address such as 10.0.0.1",
};

/**
 * Reports a string that does not have the format. Missing, empty and non-string values are left to other
 * checks.
 */
export function expectFormat(field: Field, { fits, expected }: StringFormat): void {
  const { value } = field;
  if (typeof value !== "string" || value === "" || fits(value)) return;
  const corrected = value.trim().toLowerCase().replaceAll(/[_ .]/g, "-");
  field.problem(`expected ${expected}`, {
    suggestion: corrected !== value && fits(corrected) ? corrected : undefined,
  });
}

/**
 * Checks a reference to a port by its name. A name that is only too long still finds the container's port, whereas a
 * number in quotes finds none.
 */
export function expectPortName(field: Field): void {
  expectFormat(PORT_NAME.test(String(field.value)) ? field.tolerant() : field, PORT_NAME_FORMAT);
}

/** Checks the keys of a mapping. An error is reported at the entry whose key is invalid. */
export function expectKeys(map: Field, { fits, expected }: StringFormat): void {
  for (const [key, member] of map.entries()) {
    if (!fits(key))
      member.problem(`expected ${expected} as key, got ${JSON.stringify(key)}`, { hideValue: true });
  }
}

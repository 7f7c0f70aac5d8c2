/** The currency of prices, as a symbol or an ISO 4217 code. Seatrial never converts between currencies. */

const SYMBOLS: Readonly<Record<string, string>> = { USD: "$", EUR: "€", GBP: "£", INR: "₹" };

/** The codes that are recognised inside a cell or a header, where three letters can also be a word. */
const CODES =
  "USD EUR GBP INR JPY CNY CAD AUD NZD SGD HKD TWD MXN BRL CHF SEK NOK DKK PLN CZK HUF KRW IDR ILS ZAR AED TRY";

/** The source of a regular expression that finds a currency in a text. */
export const CURRENCY_IN_TEXT = `[$€£¥₹]|${CODES.replaceAll(" ", "|")}`;

export const CURRENCY = /^(?:[$€£¥₹]|[A-Z]{3})$/;
export const CURRENCY_EXPECTED = "expected a currency code such as EUR, or one of $ € £ ¥ ₹";

/** Returns the more exact of two names for one currency, or undefined if they differ. "" stands for any currency. */
export function commonCurrency(a: string, b: string): string | undefined {
  const isNameOf = (name: string, code: string): boolean =>
    name === "" ||
    name === code ||
    name === SYMBOLS[code] ||
    (name === "$" && /^(?:CAD|AUD|NZD|SGD|HKD|TWD|MXN)$/.test(code)) ||
    (name === "¥" && /^(?:JPY|CNY)$/.test(code));
  return isNameOf(a, b) ? b : isNameOf(b, a) ? a : undefined;
}

/** What is written before an amount: `$`, or `CHF ` for a currency without a symbol of its own. */
export function currencyPrefix(currency: string): string {
  return SYMBOLS[currency] ?? (currency.length > 1 ? `${currency} ` : currency);
}

/** Replaces repository/checkout.ts in the web page, which can run no programs. */
import type * as Original from "../../../repository/checkout.js";
import { checkoutInMemory } from "../../../repository/in-memory.js";

export const openCheckout: typeof Original.openCheckout = (_folders, from) => checkoutInMemory(from);

export const isLinkOut: typeof Original.isLinkOut = () => false;

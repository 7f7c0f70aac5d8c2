/** Replaces repository/checkout.ts in the web page, which can run no programs. */
import type * as Original from "../../../repository/checkout.ts";
import { checkoutInMemory } from "../../../repository/in-memory.ts";

export const openCheckout: typeof Original.openCheckout = (_folders, from) => checkoutInMemory(from);

export const isLinkOut: typeof Original.isLinkOut = () => false;

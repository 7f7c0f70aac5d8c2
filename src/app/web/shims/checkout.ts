/** Replaces check/repository/checkout.ts in the web page, which can run no programs. */
import type * as Original from "../../../check/repository/checkout.js";
import { checkoutInMemory } from "../../../check/repository/in-memory.js";

export const openCheckout: typeof Original.openCheckout = (_folders, from) => checkoutInMemory(from);

export const isLinkOut: typeof Original.isLinkOut = () => false;

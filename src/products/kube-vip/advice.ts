import type { ProductAdvice } from "../../remedies/list/product-advice.ts";
import { moreAnnouncers } from "../metallb/advice.ts";

/** The words fit kube-vip's DaemonSet too. The fix edits only MetalLB's advertisements, and reports that as its obstacle. */
export const ADVICE: ProductAdvice = { moreEntryHosts: moreAnnouncers };

import type { ProductAdvice } from "../../remedies/list/product-advice.ts";

export const ADVICE: ProductAdvice = { confirmedWritesSetting: "synchronous_commit=on" };

import type { ProductAdvice } from "../../remedies/list/product-advice.ts";

export const ADVICE: ProductAdvice = { ejectionSetting: "fail_timeout in nginx" };

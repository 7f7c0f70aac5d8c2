/** Matches a name that says it is for production, but not `nonprod`, `pre-prod` or `product`. */
export const PRODUCTION = /(?<!non-?|pre-?)(?:prod(?!uc(?!tion))|prd|(?<![a-z])live(?![a-z]))/i;

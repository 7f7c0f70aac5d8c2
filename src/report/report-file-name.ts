/** The name of every report in its results folder. */
export const REPORT_FILE = "report.html";

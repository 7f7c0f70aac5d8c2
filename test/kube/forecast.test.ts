/** Tests the reader of load forecasts on files as spreadsheets save them. */
import { describe, expect, it } from "vitest";
import { monthText } from "../../src/base/units/calendar.ts";
import { readForecast } from "../../src/kube/read/forecast.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";

function read(text: string) {
  const problems = new Problems();
  const forecast = readForecast(text, "f.csv", problems);
  return {
    start: forecast?.start === undefined ? undefined : monthText(forecast.start),
    load: forecast?.factors.get("load"),
    messages: problems.list().map(formatProblem),
  };
}

describe("a forecast", () => {
  it.each([
    "month,load\n2026-12,1000\n2027-01,1250\n2027-02,1500.0\n",
    "\uFEFFPlanung 2027;\r\n;\r\nMonat;Load\r\nDezember 2026;1.000,0\r\nJänner 2027;1.250,0\r\nFebruar 2027;1.500,0\r\n",
    "Month\tLoad\nDec-26\t100%\nJan-27\t125%\nFeb-27\t150%\n",
    "mois;load\ndéc.-26;0,8\njanv.-27;1\nfévr.-27;1,2\n",
    'date,load\n12/1/2026,"$1,000"\n1/1/2027,"$1,250"\n2/1/2027,"$1,500"\n',
    "date;load\n01/12/2026;4\n01/01/2027;5\n01/02/2027;6\n",
    "load,month\n4,2026-12-31 00:00:00\n5,2027-01-31 00:00:00\n6,2027-02-28 00:00:00\n",
    "month,load\ntoday,4\nJanuary 2027,5\nFebruary 2027,6\n",
  ])("gives the same months and loads for %j", (text) => {
    const load = [1, 1.25, 1.5].map((factor) => expect.closeTo(factor, 12));
    expect(read(text)).toEqual({ start: "January 2027", load, messages: [] });
  });

  it("may number its months, or name them without a year", () => {
    expect(read("month,load\n0,2\n1,3\n")).toEqual({ start: undefined, load: [1, 1.5], messages: [] });
    expect(read("month,load\nNov,2\nDec,3\nJan,4\n")).toMatchObject({ start: "December", load: [1, 1.5, 2] });
  });

  it.each([
    ["month,load\n2026-12,4%\n2027-01,4%\n", /^f.csv:2: load: .*100%/],
    ["month,load\n1,4\n2,5\n", /^f.csv:2: month: .*\b0\b/],
    ["month,load\n2027-01,4\n2027-04,5\n", /^f.csv:3: month: .*February 2027/],
    ["month,load\nQ1 2027,4\nQ2 2027,5\n", /^f.csv:2: month: /],
    ["month,load\n0,4\n1,\n", /^f.csv:3: load: /],
    ["month,load\n0,0\n1,5\n", /^f.csv:2: load: /],
    ["month,load\n0,950\n1,1.050\n", /^f.csv:3: load: .*950/],
    ["month;load\n0;950\n1;1.050\n", /^f.csv:3: load: .*1\.050/],
    ["month,load,Load\n0,1,2\n1,2,3\n", /^f.csv:1: /],
    ["month,load\n0,1\n", /^f.csv/],
  ])("names the cause if it cannot read %j", (text, place) => {
    const { load, messages } = read(text);
    expect({ load, messages }).toEqual({ load: undefined, messages: [expect.stringMatching(place)] });
    expect(messages[0]).toMatchSnapshot();
  });
});

/**
 * Recognises a cell of an objective that names a class, such as "Gold" or "Tier 1", or that says there is no objective. The study's
 * value applies to those. A word that is missing here makes its cell unclear, and so cannot loosen an objective.
 */

const CLASS_WORD = new RegExp(
  `^(?:${[
    "platin(?:um)?|gold|silver|silber|bronze|diamond|oro|plata|bronce|argent",
    "tier|level|class|prio(?:rity)?|category|cat|stufe|klasse|niveau|nivel|classe|clase|уровень|класс",
    "very|high|medium|low|non|mission|business|critical|important|standard|normal|basic|hoch|mittel|niedrig|kritisch",
    "[a-z]|i{2,3}|iv|\\d",
    "(?:白金|铂金|[金银銀铜銅])牌?|第?[一二三四五六甲乙丙丁]?[级級类類等档급]|[高中低]|核心|重要|一般|ゴールド|シルバー|ブロンズ",
  ].join("|")})$`,
  "u",
);
/** "None" and 无 are missing, because they can also mean that no loss is allowed. */
const NO_OBJECTIVE =
  /^(?:[-–—/]+|n[/.]?a\.?|not applicable|tb[cd]|sans objet|entfällt|no aplica|不涉及|不适用|暂无|対象外)$/;

export function isClassName(cell: string): boolean {
  const words = plain(cell).match(/[a-z]+|\d+|[^\P{L}a-z]+/gu) ?? [];
  return words.length > 0 && words.every((word) => CLASS_WORD.test(word));
}

export function statesNoObjective(cell: string): boolean {
  return cell === "" || NO_OBJECTIVE.test(plain(cell));
}

function plain(cell: string): string {
  return cell.normalize("NFKC").toLowerCase();
}

/**
 * Translates the Chinese words of a header or a unit into the English ones of `columns.ts`, so that the same rule
 * decides: 内存限制 (memory limit) has an unknown word, and is no request.
 */

/** The English words, and then their Chinese forms in simplified and traditional characters. */
const GLOSSARY: readonly (readonly [english: string, chinese: string])[] = [
  ["name", "名称 名稱 名字 名 英文名称 英文名"],
  ["service", "服务 服務 微服务 微服務"],
  ["application", "应用 應用 应用系统 應用系統 系统 系統 业务系统"],
  ["component", "组件 組件 元件 模块 模組"],
  ["workload", "工作负载"],
  ["display", "显示 顯示 中文"],
  ["replicas", "副本 实例 實例"],
  // These follow what is counted, as in 副本数 (replicas) and 核数 (cores), and say nothing by themselves.
  ["", "数 數 数量 數量 个数 個數 量 大小 容量 值 的 单位 單位"],
  ["current", "当前 當前"],
  ["desired", "期望"],
  ["min", "最小 最少"],
  ["max", "最大 最多"],
  ["range", "范围 範圍"],
  ["autoscaling", "弹性伸缩 自动伸缩 自动扩缩容 扩缩容 伸缩 是否弹性伸缩 是否自动伸缩 是否自动扩缩容"],
  ["cpu", "处理器 處理器"],
  ["cores", "核 核心"],
  ["millicores", "毫核"],
  ["memory", "内存 內存 記憶體"],
  ["request", "请求 請求 申请 申請 需求"],
  ["per", "每 每个 每個 单 單 单个"],
  ["container", "容器"],
  ["target", "目标 目標"],
  ["threshold", "阈值 閾值"],
  ["utilisation", "使用率 利用率"],
  ["average", "平均"],
  ["peak", "峰值 高峰"],
  ["namespace", "命名空间 命名空間 名称空间 名字空间"],
  ["startup", "启动 啟動"],
  ["time", "时间 時間 时长 時長 耗时"],
  ["ms", "毫秒"],
  ["seconds", "秒"],
  ["minutes", "分 分钟 分鐘"],
  ["hours", "小时 小時 个小时 個小時"],
  ["days", "天"],
  ["dependencies", "依赖 依賴 依赖项 依赖关系 调用 調用 调用关系 下游"],
  ["technology", "技术 技術 技术栈 技術棧 开发语言 语言 框架"],
  ["type", "类型 類型"],
  ["pool", "节点池 節點池 资源池 資源池 节点组"],
  ["growth", "增长 增長 增长率 增長率 成長率 增速"],
  ["expected", "预计 预期"],
  ["month", "月 月度 月均"],
  ["quarter", "季 季度"],
  ["year", "年 年度 年均"],
  ["environment", "环境 環境 部署环境 运行环境"],
  ["rto", "恢复时间目标 恢復時間目標 復原時間目標 恢复时间 恢復時間"],
  ["rpo", "恢复点目标 恢復點目標 復原點目標 恢复点 恢復點"],
  ["required", "要求"],
  ["disaster", "灾难 災難 灾备 災備 容灾 容災 异地 異地"],
  ["site", "站点 站點"],
  // In "two sites, three centres", 同城 (same city) stands for the loss of one centre.
  ["local", "本地 同城 高可用 同城灾备 同城災備 同城容灾 同城容災 同城双活 本地灾备 本地容灾"],
  ["node", "节点 節點"],
  ["centre", "中心 数据中心 机房 機房"],
  ["zone", "可用区 可用區"],
  ["loss", "故障"],
  ["or", "或"],
];

const ENGLISH = new Map(
  GLOSSARY.flatMap(([english, chinese]) => chinese.split(" ").map((word) => [word, english] as const)),
);
/** Chinese has no spaces, so the longest word wins. */
const WORD = new RegExp([...ENGLISH.keys()].sort((a, b) => b.length - a.length).join("|"), "g");

export function withEnglishWords(text: string): string {
  if (/^[数數]量$/.test(text)) return "count";
  return text.replace(WORD, (word) => ` ${ENGLISH.get(word)} `);
}

export function hasChinese(text: string): boolean {
  return /\p{Script=Han}/u.test(text);
}

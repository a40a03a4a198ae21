/** Minutes east of UTC for the abbreviations that PostgreSQL writes after a time. Where one has two meanings, the one with more people. */
const offsets: Readonly<Record<string, number>> = {
  ...{UTC: 0, UCT: 0, GMT: 0, UT: 0, Z: 0, ZULU: 0, WET: 0, WEST: 60, BST: 60, CET: 60, CEST: 120, MET: 60, MEST: 120},
  ...{MEZ: 60, MESZ: 120, EET: 120, EEST: 180, FET: 180, TRT: 180, MSK: 180, MSD: 240, SAMT: 240, GST: 240},
  ...{WAT: 60, CAT: 120, SAST: 120, EAT: 180, IDT: 180, AST: -240, ADT: -180, NST: -210, NDT: -150},
  ...{EST: -300, EDT: -240, CST: -360, CDT: -300, MST: -420, MDT: -360, PST: -480, PDT: -420, AKST: -540, AKDT: -480},
  ...{HST: -600, SST: -660, BRT: -180, BRST: -120, ART: -180, CLT: -240, CLST: -180, COT: -300, PET: -300, UYT: -180},
  ...{VET: -240, BOT: -240, ECT: -300, IRST: 210, IRDT: 270, AFT: 270, PKT: 300, UZT: 300, YEKT: 300, IST: 330},
  ...{NPT: 345, BDT: 360, ALMT: 360, OMST: 360, MMT: 390, ICT: 420, WIB: 420, KRAT: 420, NOVT: 420, HKT: 480},
  ...{SGT: 480, MYT: 480, PHT: 480, PHST: 480, WITA: 480, AWST: 480, IRKT: 480, JST: 540, KST: 540, WIT: 540},
  ...{YAKT: 540, ACST: 570, ACDT: 630, AEST: 600, AEDT: 660, CHST: 600, VLAT: 600, MAGT: 660, NZST: 720, NZDT: 780},
};

/** Minutes east of UTC of a zone as it stands in a log: `PDT`, `+02`, `-0330`, `+05:30`. Undefined: nobody knows it. */
export function zoneOffset(zone: string): number | undefined {
  const match = /^([+-])(\d\d):?(\d\d)?/.exec(zone);
  if (match === null) return Object.hasOwn(offsets, zone.toUpperCase()) ? offsets[zone.toUpperCase()] : undefined;
  const minutes = Number(match[2]) * 60 + Number(match[3] ?? 0);
  return match[1] === '-' ? -minutes : minutes;
}

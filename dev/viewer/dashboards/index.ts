// The source of the files in dashboards/, in the order of the viewer's menu.

import backups from "./backups";
import capacity from "./capacity";
import checkout from "./checkout";
import drills from "./drills";
import gateway from "./gateway";
import messages from "./messages";
import operator from "./operator";
import overview from "./overview";
import postgres from "./postgres";
import redis from "./redis";
import services from "./services";
import shards from "./shards";
import sizing from "./sizing";

export const DASHBOARDS = [
  overview,
  checkout,
  gateway,
  services,
  shards,
  postgres,
  redis,
  messages,
  capacity,
  sizing,
  drills,
  backups,
  operator,
];

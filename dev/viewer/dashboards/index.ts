// The source of the files in dashboards/, in the order of the viewer's menu.

import backups from "./backups";
import business from "./business";
import capacity from "./capacity";
import checkout from "./checkout";
import drills from "./drills";
import gateway from "./gateway";
import messages from "./messages";
import operator from "./operator";
import overview from "./overview";
import postgres from "./postgres";
import redis from "./redis";
import regions from "./regions";
import search from "./search";
import services from "./services";
import shards from "./shards";
import sizing from "./sizing";
import stream from "./stream";

export const DASHBOARDS = [
  overview,
  checkout,
  business,
  gateway,
  services,
  shards,
  postgres,
  redis,
  messages,
  stream,
  search,
  capacity,
  sizing,
  drills,
  backups,
  regions,
  operator,
];

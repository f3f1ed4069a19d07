// dev/src/tools/node.rs runs this file after the installation. Nothing needs building, so it only loads the rules.

import "./eslint.config.js";

<?php
// Makes DokuWiki read its settings from the site's own directory instead of /etc.
define('DOKU_CONF', __DIR__ . '/');

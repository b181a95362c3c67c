<?php
$conf['savedir'] = __DIR__ . '/data';
$conf['useacl'] = 1;

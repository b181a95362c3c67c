<?php
// These lines are appended to the LocalSettings.php that the installer generates.
$wgEnableUploads = true;
$wgUseImageMagick = false;
$wgUploadDirectory = __DIR__ . '/images';
$wgCacheDirectory = __DIR__ . '/cache';

// Without these two settings, MediaWiki marks every page as private and sends no purge requests.
$wgUseCdn = true;
$wgCdnServers = ['127.0.0.1:8088'];

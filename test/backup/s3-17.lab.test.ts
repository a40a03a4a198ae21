import {archivesInS3} from './s3-story.ts';

archivesInS3('trixie');

drop table kinds;

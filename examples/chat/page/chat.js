var M=class extends Error{constructor(t,i,r){super(i,r);this.reason=t;this.name="DeviceError"}},ot=class extends M{constructor(e="\
the user is signed out"){super("SIGNED_OUT",e)}};function Y(s,e){return s instanceof M?s:new M(e,String(s),{cause:s})}var xe=()=>new M(
"CLOSED","the device is closed"),z=(s="the device is not connected")=>new M("OFFLINE",s);function at(s){let{reason:e,message:t}=Y(
s,"STORE");return{reason:e,message:t}}var zs=(s={})=>new M(s.title??"",`${s.title}: ${s.detail}`,{cause:s});function Tt(s){
throw s}function Xi(s,e=Tt){try{return s()}catch(t){return e(Y(t,"INVALID_ARGUMENT")),()=>{}}}var Ks={};function pe(s,e,t){if(s)return s;let i=globalThis.isSecureContext===!1?"This page is not in a secure context (https). ":
"";throw new M("UNSUPPORTED",`${i}There is no ${e} here: ${t}`)}function Za(s,e,t){if(s?.byteLength===e)return new Uint8Array(
s);throw new M("INVALID_ARGUMENT",`${t} of setCryptography must return ${e} bytes`)}function Js(s){return Ks.randomBytes?
Za(Ks.randomBytes(s),s,"randomBytes"):(pe(globalThis.crypto?.getRandomValues,"crypto.getRandomValues","pass randomBytes \
to setCryptography"),crypto.getRandomValues(new Uint8Array(s)))}function ni(){let s=Js(16);return s[6]=s[6]&15|64,s[8]=s[8]&
63|128,Array.from(s,t=>t.toString(16).padStart(2,"0")).join("").replace(/(.{8})(.{4})(.{4})(.{4})/,"$1-$2-$3-$4-")}async function oi(s){
if(Ks.sha256)return Za(await Ks.sha256(s),32,"sha256");let e=globalThis.process?.getBuiltinModule?.("node:crypto");if(e?.
hash)return e.hash("sha256",s,"buffer");let t=pe(globalThis.crypto?.subtle,"crypto.subtle","pass sha256 to setCryptograp\
hy");return new Uint8Array(await t.digest("SHA-256",s))}async function ed(){for(let s of["TextEncoder","atob","btoa"])pe(
globalThis[s],s,"add a polyfill");Js(1),await oi(new Uint8Array(1))}var vu,td,te=s=>(vu??=new(pe(globalThis.TextEncoder,"TextEncoder","add a polyfill"))).encode(s);function Te(s){let e="";
for(let t of typeof s=="string"?te(s):s)e+=String.fromCharCode(t);return btoa(e)}function Zi(s=""){let e=atob(s),t=new Uint8Array(
e.length);for(let i=0;i<t.length;i++)t[i]=e.charCodeAt(i);return t}function Bt(s){return s.length/4*3-(s.endsWith("==")?
2:s.endsWith("=")?1:0)}var Qs=s=>Zi(s.payload),_t=s=>(td??=new(pe(globalThis.TextDecoder,"TextDecoder","add a polyfill")),
td.decode(Qs(s))),m=s=>Number(s??0),u=s=>m(s?.seq_id),C=(s="")=>s.split("#",1)[0]||s;function dt(s){let[e="",t=""]=/\.(\d+)/.
exec(s)??[];return BigInt(Date.parse(s.replace(e,"")))*1000000n+BigInt(t.padEnd(9,"0").slice(0,9))}var D=s=>s?Date.parse(
s):0;function W(s,e){for(let t=0,i=Math.min(s.length,e.length);t<i;t++)if(s.charCodeAt(t)!==e.charCodeAt(t))return s.codePointAt(
t)-e.codePointAt(t);return s.length-e.length}var Ue="tidemark.tags",es=16,Mt="@all",ts=s=>"@"+s,ce=s=>"thread/"+s,id=s=>s&&BigInt(s)<1n<<63n?Number(s):0,_e=(s="")=>id(
/^thread\/([1-9]\d*)$/.exec(s)?.[1]);function ai(s=""){let[,e,t,i=""]=/^(un)?react\/([1-9]\d*)\/(.+)$/s.exec(s)??[],r=id(
t);return r&&te(i).length<=64?{target:r,key:i,removed:!!e}:void 0}function Lo(s){if(s.length>es||new Set(s).size<s.length)
return"must be at most 16, each once";for(let e of s){if(typeof e!="string"||!/^[^\p{Cc}\p{Cs}]+$/u.test(e)||te(e).length>
128)return"must have 1 to 128 bytes of Unicode without control characters";if(e.startsWith("thread/")&&!_e(e))return"mus\
t name a thread as thread/SEQ";if(/^(un)?react\//.test(e)&&(!ai(e)||s.length>1))return"must have a reaction alone, with \
a SeqId and a key of 1 to 64 bytes"}return s.filter(_e).length>1?"must name at most one thread":void 0}function Io(s){let e=s?.[Ue];
return e?e.split(`
`):[]}function ue(s){if(!s||s.source||s.revises)return[];let e=m(s.thread_seq_id),t=Io(e?di(s.attributes,e):s.attributes);
return t.length===0||Lo(t)?[]:t}function di(s,e){let t=/^(thread|react|unreact)\/\d+/,i=ue({attributes:s}).map(r=>r.replace(
t,"$1/"+e));return i.some(r=>t.test(r))||i.push(ce(e)),{...s,[Ue]:i.join(`
`)}}var I=s=>_e(ue(s).find(_e)),H=s=>ai(ue(s)[0]),lt=s=>H(s)?.target??I(s),qo=(s,e)=>ue(s).some(t=>t===Mt||t===ts(e));var x={NoDoubt:0,Suspected:1,Restored:2};var li=["everything","mentions","named-mentions","nothing"];var k={Background:0,Followed:1,OnScreen:2},is="tidemark.lifetime",Ys=100*365*86400,sd=(s="")=>/^[1-9]\d*$/.test(s)&&Number(
s)<=Ys?Number(s):0;function ge(s){return 1e3*sd(s.attributes?.[is])}var ci=s=>sd(s.attributes?.["tidemark.timer"]),j=s=>Math.
max(s.floor,(s.expired??0)+1),Xs=s=>!/^(inbox\/|settings\/|_)/.test(s),rd=["newest","attributes","role","left","joinedMi\
llis","hidden","hiddenAt","rewound","cleared","hiding","audience","clearedTo","recalled","unreached","dropped","leftAt",
"lostAfterMillis","bytes","pruned","muted","mutedUntilMillis","pinned","markedUnread","dialogAttributes","dialog","unsen\
t","attempted","unreadMentions","nextMention","unsentTags","selections","expired","expiredMillis","collapsedThreads","un\
readReplies","unreadThreads","threads","mainLine","mainOnly","unsentRead","unsentFollows","revived","hiddenTo","direct",
"newestBlocked","notificationLevel","timerSeconds","timers","blanks","blankMillis","unsummed","termless","channel","quie\
tReactions","reactionKeys","reactionsPerUser","quietRun","conversation","clearedIds","withdrawn"],he="tidemark.silent";function Me(s,e=0){
return{id:s,priority:k.Background,intervals:[],floor:1,complete:e,digest:"",announced:e,read:0,readAcked:0,delivered:e,unread:0,
counted:e,stale:!1,consumed:e,activityMillis:0,doubt:x.NoDoubt,listed:!1,fromNow:!1}}var ct="REVISION_CONFLICT",V="DIVERGED",Qe="PARTICIPANTS_CHANGED",me="INHERITED",Oe="OUTDATED",jo=s=>!!s.reason&&!s.adrift,
Ot=s=>s.kind==="append"&&!(he in s.attributes),ss=s=>s.maybe||s.state==="sending"||s.state==="sent",ui=s=>s.kind==="edit"&&
!s.target&&!!s.targetId,Zs=(s,e)=>!e.reason&&!!s.clearedIds?.includes(e.id),Se=s=>!s.reason&&(s.state==="queued"||s.state===
"unknown"),Ye=s=>s.kind==="append"||s.kind==="edit",hi=s=>!!s.restored&&Ye(s)&&Se(s),Xe=s=>s.kind==="append"&&!H(s);function v(s,e,t){if(!s)throw new M("INVALID_ARGUMENT",`${e} ${t}`)}function Ne(s,e,t){v(typeof e=="string"&&!/\p{Cs}/u.
test(e),s,"must be valid Unicode"),v(te(e).length<=t,s,`must have at most ${t} bytes`)}function rs(s,e,t){v(/^\P{Cc}+$/u.
test(e),s,"must not be empty, or contain control characters"),Ne(s,e,t)}var Ze=s=>rs("timeline",s,320),nd=s=>/^[^\p{Cc}\p{Cs}]+$/u.
test(s)&&te(s).length<=320,Fo=s=>/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,9})?(Z|[+-]\d\d:\d\d)$/.test(s)&&!isNaN(Date.parse(
s));function X(s,e){v(Number.isSafeInteger(e)&&e>=0,s,"must be a whole number, and not negative")}function ns(s){rs("use\
r",s,255),v(!/#|^_|^role:/.test(s),"user",'must not contain "#", or begin with "_" or "role:"')}function od({user:s,device:e,
maxBehind:t=0,maxStoreBytes:i=0}){ns(s),rs("device",e,64),rs("user#device",`${s}#${e}`,255),X("maxBehind",t),X("maxStore\
Bytes",i)}function ad(s){let{kind:e,id:t,timeline:i,target:r=0,type:n,payload:o,attributes:a,clientTime:d,expectedRevision:l}=s;
Ze(i),rs("message_id",t,255),Ne("type",n??"",255),v(Bt(o??"")<=262144,"payload","must have at most 256 KiB");let c=Object.
entries(a??{}).flat();for(let F of[...c,c.join("")])Ne("attributes",F,4096);v(a?.[""]===void 0,"attributes","must not ha\
ve an empty key"),Wt("tags",Io(a));let h=e==="append"&&a?.[he]!==void 0;v(h||!H(s),"tags","has a reaction, which must be\
 a silent append"),v(!d||Fo(d),"client_time","must be in RFC 3339"),X("target",r);let p=e==="edit"||e==="recall",y=p?r>0||
ui(s):(e==="append"||e==="leave")&&r===0;v(y,"kind","must be append or leave without a target, or edit or recall with on\
e");let T=s.timerSeconds??0;v(T!==s.timerSeconds||Xe(s),"timerSeconds","goes with an append that is no reaction"),X("tim\
erSeconds",T),v(T<=Ys,"timerSeconds","must be at most "+Ys),v(!s.merge||e==="edit","merge","goes with an edit only"),v(!s.
replace||e==="edit"&&!s.merge,"replace","goes with an edit only, and not with merge"),l!==void 0&&(v(p,"expectedRevision",
"goes with an edit or a recall only"),X("expectedRevision",l))}function Wt(s,e){let t=Lo(e);v(!t,s,t??"")}function dd(s,e,t){
Ze(s),Ne("type",e,255),v(Bt(t)<=16384,"payload","must have at most 16 KiB")}var ld={DeviceFrame:{id:"uint64",hello:"Hello",ping:"Ping",renew:"string",subscribe:"Subscribe",unsubscribe:"string",append:"\
AppendRequest",ack:"AckRequest",sync:"SyncRequest",revise:"ReviseRequest",read:"ReadRequest",verify:"VerifyRequest",list_cursors:"\
ListCursorsRequest",signal:"SignalRequest",watch:"Watch",set_participants:"SetParticipantsRequest",list_participants:"Li\
stParticipantsRequest",update_dialogs:"UpdateDialogsRequest",list_dialogs:"ListDialogsRequest",sync_dialogs:"SyncDialogs\
Request",count_tags:"CountTagsRequest",open:"Open",list_threads:"ListThreadsRequest",update_blocks:"UpdateBlocksRequest",
list_blocks:"ListBlocksRequest",search:"SearchRequest",checkpoint:"uint64",accept_withheld:"bool",frames:"DeviceFrame[]",
report:"Report",history:"History",after:"uint64",accept_echo:"bool",accept_hash:"bool"},Hello:{token:"string",user:"stri\
ng",device:"string",subscribe:"Follow[]",app_version:"string",announce_large:"bool"},Ping:{},Subscribe:{timelines:"Follo\
w[]"},AppendRequest:{timeline:"string",message_id:"string",sender:"string",type:"string",payload:"base64",attributes:"st\
ring{}",client_time:"Timestamp",expected_last_seq_id:"uint64",fan_out:"FanOut",advance_sender_cursor:"bool",timer_seconds:"\
uint32",expires_at:"Timestamp",advance_own_line:"bool"},AckRequest:{reader:"string",items:"AckItem[]",rewind:"bool",partial_success:"\
bool"},SyncRequest:{reader:"string",have:"SyncPosition[]",acks:"AckItem[]",max_bytes:"uint32",limit:"uint32",consistency:"\
Consistency",page_token:"string",partial_success:"bool"},ReviseRequest:{timeline:"string",seq_id:"uint64",target_message_id:"\
string",expected_revision:"uint64",message_id:"string",sender:"string",content:"RevisedContent",redact:"bool"},ReadRequest:{
timeline:"string",from_seq_id:"uint64",before_seq_id:"uint64",newest:"bool",from_time:"Timestamp",from_message_id:"strin\
g",around_message_id:"string",to_seq_id:"uint64",to_time:"Timestamp",to_message_id:"string",from_client_time:"Timestamp",
to_client_time:"Timestamp",exclude_from:"bool",exclude_to:"bool",without_redacted:"bool",limit:"uint32",messages_only:"b\
ool",sender:"string",max_bytes:"uint32",direction:"DIRECTION_UNSPECIFIED|DIRECTION_FORWARD|DIRECTION_BACKWARD",consistency:"\
Consistency",reader:"string",ack:"ReadAck",without_content:"bool",tags:"string[]",without_reactions:"bool",without_replies:"\
bool",with_summaries:"bool",with_previous_digests:"bool",without_expired:"bool"},VerifyRequest:{timeline:"string",points:"\
VerifyPoint[]",consistency:"Consistency"},ListCursorsRequest:{timeline:"string",reader:"string",read_at_least:"uint64",count_only:"\
bool",page_size:"uint32",page_token:"string",consistency:"Consistency",order:"CURSOR_ORDER_UNSPECIFIED|CURSOR_ORDER_ACTI\
VITY",timelines:"string[]",with_previews:"bool",max_bytes:"uint32",counts_above:"uint32"},SignalRequest:{timelines:"stri\
ng[]",sender:"string",type:"string",payload:"base64"},Watch:{presence:"string[]",receipts:"string[]",merge_receipts:"boo\
l"},SetParticipantsRequest:{timeline:"string",add:"Join[]",remove:"string[]",fan_out:"bool",private_read_marks:"bool",expected_version:"\
uint64",message:"AppendRequest",always_fan_out:"bool",readers_react:"bool",moderators_mention_all:"bool",collapsed_threads:"\
bool",direct:"bool",private_deletions:"bool",messenger:"bool",added_by:"string",quiet_reactions:"bool",reaction_limits:"\
ReactionLimits",channel_above:"uint32"},ListParticipantsRequest:{timeline:"string",user:"string",page_size:"uint32",page_token:"\
string",consistency:"Consistency",kept_deletions:"bool"},UpdateDialogsRequest:{user:"string",updates:"DialogUpdate[]",partial_success:"\
bool"},ListDialogsRequest:{user:"string",prefix:"string",page_size:"uint32",page_token:"string",consistency:"Consistency",
with_previews:"bool",max_bytes:"uint32",with_hidden:"bool"},SyncDialogsRequest:{user:"string",prefix:"string",sync_token:"\
string",consistency:"Consistency",with_previews:"bool",max_bytes:"uint32"},CountTagsRequest:{timeline:"string",reader:"s\
tring",tags:"string[]",seq_ids:"uint64[]",consistency:"Consistency"},Open:{follow:"Follow",close:"string[]"},ListThreadsRequest:{
user:"string",prefix:"string",timeline:"string",page_size:"uint32",page_token:"string",consistency:"Consistency",with_previews:"\
bool",max_bytes:"uint32",all:"bool"},UpdateBlocksRequest:{user:"string",block:"string[]",unblock:"string[]"},ListBlocksRequest:{
user:"string",consistency:"Consistency"},SearchRequest:{query:"string",prefix:"string",timeline:"string",sender:"string",
type:"string",attributes:"string{}",since:"Timestamp",until:"Timestamp",timelines:"bool",order:"SEARCH_ORDER_UNSPECIFIED\
|SEARCH_ORDER_NEWEST|SEARCH_ORDER_SCORE",page_size:"uint32",page_token:"string",reader:"string"},Report:{number:"uint64",
marks:"Mark[]"},History:{cluster_id:"string",epoch:"uint32"},Follow:{timeline:"string",after_seq_id:"uint64",digest:"bas\
e64",newest:"bool",without_reactions:"bool",background:"bool"},FanOut:{recipients:"bool",inboxes:"string[]"},AckItem:{timeline:"\
string",delivered_seq_id:"uint64",read_seq_id:"uint64",floor_seq_id:"uint64",main_read_seq_id:"uint64"},SyncPosition:{timeline:"\
string",after_seq_id:"uint64",from_cursor:"bool",priority:"SYNC_PRIORITY_UNSPECIFIED|SYNC_PRIORITY_NORMAL|SYNC_PRIORITY_\
HIGH|SYNC_PRIORITY_LOW",digests:"VerifyPoint[]",only:"SeqInterval[]",catch_up:"CatchUp"},Consistency:{linearizable:"Cons\
istencyLinearizable",session:"ConsistencySession",local:"ConsistencyLocal"},RevisedContent:{type:"string",payload:"base6\
4",attributes:"string{}",remove_attributes:"string[]",replace:"bool"},ReadAck:{delivered_seq_id:"uint64",read_seq_id:"ui\
nt64"},VerifyPoint:{seq_id:"uint64",digest:"base64"},Join:{user:"string",role:"PARTICIPANT_ROLE_UNSPECIFIED|PARTICIPANT_\
ROLE_READER|PARTICIPANT_ROLE_WRITER|PARTICIPANT_ROLE_MODERATOR",first_seq_id:"uint64",mark_read:"bool"},ReactionLimits:{
keys:"string[]",per_user:"uint32"},DialogUpdate:{timeline:"string",muted:"bool",muted_until:"Timestamp",pinned:"bool",marked_unread:"\
bool",read_seq_id:"uint64",floor_seq_id:"uint64",hide_before_seq_id:"uint64",set_attributes:"string{}",remove_attributes:"\
string[]",read_tags:"TagMark[]",main_read_seq_id:"uint64",notification_level:"NOTIFICATION_LEVEL_UNSPECIFIED|NOTIFICATIO\
N_LEVEL_EVERYTHING|NOTIFICATION_LEVEL_MENTIONS|NOTIFICATION_LEVEL_NAMED_MENTIONS|NOTIFICATION_LEVEL_NOTHING",follow_threads:"\
uint64[]",leave_threads:"uint64[]",removed_before_seq_id:"uint64"},Mark:{timeline:"string",stored_seq_id:"uint64",read_seq_id:"\
uint64",main_read_seq_id:"uint64"},SeqInterval:{first:"uint64",last:"uint64"},CatchUp:{last_seq_id:"uint64",skip_above:"\
uint64",newest_stored:"Timestamp"},ConsistencyLinearizable:{},ConsistencySession:{position:"base64"},ConsistencyLocal:{max_staleness_millis:"\
uint64"},TagMark:{tag:"string",read_seq_id:"uint64"}};var Uo=524256,er=(s,e)=>t=>typeof t!="object"&&(s?/^-?(0|[1-9]\d*)$/:/^(0|[1-9]\d*)$/).test(String(t))&&Math.abs(Number(
t))<=2**e-1,cd=s=>e=>typeof e=="string"&&s.test(e);function wu(s){if(!cd(/^([A-Za-z\d+/]*|[\w-]*)={0,2}$/)(s))return!1;let e=s.
length%4;return s.endsWith("=")?e===0:e!==1}var ku={string:s=>typeof s=="string",bool:s=>typeof s=="boolean",base64:wu,uint32:er(
!1,32),uint64:er(!1,64),int32:er(!0,31),int64:er(!0,63),Timestamp:s=>typeof s=="string"&&Fo(s),Duration:cd(/^-?\d+(\.\d{1,9})?s$/)};
function No(s,e){return v(Object.prototype.toString.call(e)==="[object Object]",s,"must be an object"),Object.entries(e).
filter(([,t])=>t!==void 0)}function tr(s,e,t){let i=t instanceof Date?t.toJSON():t,r=ld[e];if(e.endsWith("[]")){v(Array.
isArray(i),s,"must be an array");for(let n of i)tr(s,e.slice(0,-2),n)}else if(e.endsWith("{}"))for(let[n,o]of No(s,i))Ne(
s,n,Uo),tr(`${s}.${n}`,e.slice(0,-2),o);else if(r)for(let[n,o]of No(s,i)){let a=r[n.replace(/[A-Z]/g,d=>"_"+d.toLowerCase())];
v(typeof a=="string",n,`is no field of ${s}`),o!==null&&tr(`${s}.${n}`,a,o)}else{let n=ku[e]?.(i)??(typeof i=="number"||
e.split("|").includes(i));v(n&&typeof i!="bigint",s,"must be of the type "+e),typeof i=="string"&&Ne(s,i,Uo)}}function Bo(s){
let e=No("request",s).filter(([,t])=>t!==null).map(([t])=>t);for(let t of e)v(!/^(hello|frames|report|history|after)$/.test(
t),t,"is the device's to send");tr("request","DeviceFrame",s),v(e.filter(t=>!/^(id$|accept)/.test(t)).length===1,"reques\
t","must have exactly one call"),v(te(JSON.stringify(s)).length<=Uo,"request","must have less than 512 KiB of JSON")}var mi={phase:"connecting",clusterAvailable:!1,clockOffset:0,clockError:0,listLoaded:!1,caughtUp:!1,suspended:!1,readOnly:!1};var Be="a",ir="b",sr=s=>"t"+s,et=(s,e)=>`m${s}${nr(e)}`,St=(s,e)=>`s${s}${nr(e)}`,rr=(s,e)=>`i${s}${nr(e)}`,as=s=>"p"+
s,Wo=s=>"o"+nr(s),nr=s=>s.toString(16).padStart(16,"0");async function ne(s,e,t){return(await s.scan(e,t)).map(([i,r])=>{
try{let n=JSON.parse(r);if(n?.constructor!==Object)throw new TypeError("no object");return n}catch(n){throw Pt(`the reco\
rd ${JSON.stringify(i)} cannot be read`,n)}})}function Pt(s,e){return new M("CORRUPT","the local store is damaged: "+s,{
cause:e})}var or=()=>new M("NEWER","the local store was written by a newer version");async function ud(s,e,t,i=!1){let[r]=await ne(
s,Be,Be),n=r??{layout:t.length,reader:e,history:""},o=()=>({deletes:[],puts:new Map([[Be,JSON.stringify(n)]])});if(r||await s.
commit(o()),i?C(n.reader)!==C(e):n.reader!==e)throw new M("OTHER_ACCOUNT","the local store belongs to another account: "+
n.reader);if(!(n.layout>=0&&n.layout<=t.length))throw or();for(let a of t.slice(n.layout)){n.layout++;let d=o();await a(
s,d),await s.commit(d)}return n}var fi=s=>s.commit({deletes:[["","\uFFFF"]],puts:new Map}),os=class{#e=new Map;#t=[];async scan(e,t){
return this.#t.slice(this.#i(e),this.#i(t+"\0")).map(i=>[i,this.#e.get(i)])}async commit(e){for(let[t,i]of e.deletes){let r=this.#i(
t);for(let n of this.#t.splice(r,this.#i(i+"\0")-r))this.#e.delete(n)}for(let[t,i]of e.puts)this.#e.has(t)||this.#t.splice(
this.#i(t),0,t),this.#e.set(t,i)}#i(e){let t=0;for(let i=this.#t.length;t<i;){let r=t+i>>>1;this.#t[r]<e?t=r+1:i=r}return t}},
ar=s=>`${s?.cluster_id??""}/${s?.epoch??0}`;function dr({history:s}){let[,e,t]=/^(.+)\/(\d+)$/s.exec(s)??[];return e?{cluster_id:e,
epoch:Number(t)}:void 0}var pi=class{#e;#t=new Map;note(e,t){if(e==="watch"&&(this.#e=t),e!=="follow"&&e!=="followAgain"&&e!=="forget")return;let[
i,r=k.Background]=t;r===k.Background?this.#t.delete(i):this.#t.set(i,r)}repeat(e){let t=[...this.#t].map(i=>e.run("follo\
wAgain",...i));this.#e&&t.push(e.run("watch",...this.#e));for(let i of t)i.catch(()=>{})}};var xu=()=>new M("SUSPENDED","the device is suspended"),gi=class{constructor(e,t,i){this.open=t;this.store=i;this.#s=e}#e=new Set;#t=new Map;#i=new pi;#s;#n=mi;#r=!1;#o;#a=!1;#d=!1;#l;get clockOffset(){
return(this.#s??this.#n).clockOffset}get#c(){return this.#n.suspended?xu():xe()}async run(e,...t){for(;this.#l;)await this.#l;
if(e==="logout"){if(this.#a||!this.#s)return this.#g(()=>this.#f());this.#d=!0}if(this.#s){let i=await this.#s.run(e,...t);
return this.#i.note(e,t),i}if(e!=="setOnline"||!this.#n.suspended)throw this.#c;this.#o=!!t[0]}observe(e,t,i){let r={query:e,
observer:t,refused:i},n=!1,o=a=>{this.#p(r,a),this.#e.add(r)};return this.#l?this.#m(()=>n||o(Tt)):o(),()=>{n=!0,this.#e.
delete(r),r.detach?.()}}consume(e,t){let i=new Map,r=async n=>{for(;i.has(n.timeline);)await i.get(n.timeline);let o=Promise.
resolve(t(n)).finally(()=>i.delete(n.timeline));return i.set(n.timeline,o.catch(()=>{})),o};this.#t.set(e,r),this.#s?.consume(
e,r)}close(){return this.#m(()=>(this.#d=!0,this.#s?this.#s.close():this.#y()))}suspend(){return this.#g(async()=>{await this.#h(
!1);let e=this.#s;if(e){this.suspending?.(),this.#s=void 0,this.#n=e.status,await e.close(),this.#r=e.offline,this.#o=void 0;
try{await this.#u(!1)}finally{this.#v({phase:"offline",error:void 0,suspended:!0,caughtUp:!1})}}})}resume(){return this.#g(
async()=>{if(await this.#h(!0),this.#s)return;await this.#u(!0);let e=this.#o,t=await this.open(e===void 0?this.#r:!e).catch(
async i=>{throw await this.#u(!1),i});this.#s=t,e===t.offline&&t.run("setOnline",e).catch(()=>{}),this.#i.repeat(t),this.#t.
forEach((i,r)=>t.consume(r,i));for(let i of this.#e)this.#p(i,Tt)})}async#h(e){let{phase:t,error:i}=this.#s?.status??this.#n;
if(this.#d)throw xe();if(t==="failed")throw await this.#u(e),new M(i.reason,i.message)}async#u(e){e===this.#a&&(this.#a=
!0,await(e?this.store?.reacquire?.():this.store?.release?.()),this.#a=!e)}async#f(){if(await this.#u(!0),this.#s)return this.#s.
run("logout");await(this.store?fi(this.store):(await this.open(!0)).run("logout")),this.#y()}#y(){this.#d=!0,this.#v({phase:"\
failed",error:at(xe()),suspended:!1})}#v(e){this.#n={...this.#n,...e};for(let t of this.#e)this.#p(t)}#p(e,t){let i=this.#s,
{query:r,refused:n=t}=e,o=d=>{this.#s===i&&this.#e.has(e)&&e.observer(d)},a=d=>{this.#s===i&&queueMicrotask(()=>this.#e.
delete(e)&&n(d))};if(e.detach=i?.observe(r,o,n&&a),!i){if(r.of==="synced")return a(this.#c);r.of==="status"&&queueMicrotask(
()=>o(this.#n)),this.#n.suspended&&(r.of==="presence"&&queueMicrotask(()=>o({})),r.of==="typing"&&queueMicrotask(()=>o([])))}}async#m(e){
for(;this.#l;)await this.#l;return e()}#g(e){return this.#m(()=>{let t=e().catch(r=>Promise.reject(Y(r,"STORE"))),i=()=>this.#l=
void 0;return this.#l=t.then(i,i),t})}};var Ho="typing",Go="typing.stop",hd=2e3,md=2*hd,lr=class{constructor(e){this.changed=e}#e=new Map;of(e){return[...this.#e.
get(e)?.keys()??[]].sort(W)}start(e,t){let i=this.#e.get(e)??new Map;i.has(t)||this.changed(e),clearTimeout(i.get(t)),i.
set(t,setTimeout(()=>this.stop(e,t),md)),this.#e.set(e,i)}stop(e,t){let i=this.#e.get(e);i?.has(t)&&(clearTimeout(i.get(
t)),i.delete(t),i.size===0&&this.#e.delete(e),this.changed(e))}clear(){for(let[e,t]of this.#e)for(let i of t.keys())this.
stop(e,i)}},cr=class{#e=new Map;next(e,t){let i=Date.now();for(let[r,n]of this.#e)(i<n||i>=n+md)&&this.reset(r);if(!t)return this.#e.
delete(e)?Go:void 0;if(!(i<(this.#e.get(e)??-1/0)+hd))return this.#e.set(e,i),Ho}reset(e){this.#e.delete(e)}};function fd({kind:s,attributes:e,silent:t,tags:i}){let r=[...new Set(i)];Wt("tags",r);let n={...e};return(t||ai(r[0]))&&
(n[he]??=""),i&&(n[Ue]=r.join(`
`)),i?.length===0&&s!=="edit"&&delete n[Ue],n}var $o=3e3,Tu=5e3,Vo=1e4,_u=3e4,Mu=4,Ou=8192,Su=32,Pu=4,Ru=6e4,bi=class{constructor(){this.factor=1;this.#e=0}#e;allows(e,t=0){
return this.factor*(e+(t>Ou?t/Mu:0))}ranOut(){this.factor=Math.min(2*this.factor,Su),this.#e=Date.now()}waited(e){let t=e<
$o;t&&Math.abs(Date.now()-this.#e)<Ru||(t&&(this.factor=Math.max(this.factor/2,1)),this.#e=Date.now())}},ur=class{constructor(e,t){
this.patience=e;this.watched=t;this.#d()}#e=new Map;#t=0;#i=0;#s;#n=!1;#r="waiting";#o=Date.now();#a;sent(e){if(e.ping)return this.#c();
this.#t+=JSON.stringify(e).length,m(e.id)&&(this.#e.set(m(e.id),this.#t),this.#t=0,this.#r==="idle"&&this.#d())}heard(e){
this.#r!=="idle"&&this.patience.waited(Date.now()-this.#o),this.#e.delete(m(e.id)),this.#i=e.coming_bytes??0,this.#n||=!!e.
welcome,e.pong&&(this.#t=0),this.#e.size>0||this.#i>0?this.#d():this.stop()}measured(e){this.#s=Math.min(this.#s??$o,e)}stop(){
this.#r="idle",clearTimeout(this.#a)}#d(){if(this.#r="waiting",this.#o=Date.now(),this.#n)return this.#u($o+2*(this.#s??
0),()=>this.#l());this.#u(_u*Math.min(this.patience.factor,Pu),()=>this.#h(0))}#l(){this.#r="suspicious",this.watched.probe()}#c(){
if(this.#r==="pinged")return;this.#r==="idle"&&(this.#o=Date.now());let e=this.#r==="suspicious"?Tu+2*(this.#s??0):Vo;this.#r=
"pinged",this.#h(this.watched.pongTime()??e)}#h(e){let t=[...this.#e.values()].reduce((o,a)=>o+a,this.#t+this.#i),i=this.
patience.allows(e,t),r=Date.now()+i,n=()=>{this.patience.ranOut(),this.watched.silent()};if(i===0)return n();this.#u(i,()=>Date.
now()>r+1e3?this.#u(1e3,n):n())}#u(e,t){clearTimeout(this.#a),this.#a=setTimeout(t,e)}};var Rt="NOT_ATTEMPTED";function q(s){return!s||s.title===Rt?!0:s.retry_after_millis!==void 0||(s.status??0)>=500||s.status===
401}var Ht=s=>!!s&&q(s)&&(s.retry_after_millis===void 0||s.title==="OUTCOME_UNKNOWN");function hr(s,e){let t=[s].flat(),i=o=>/^(https|wss):/.test(o),r=Math.floor(Math.random()*t.length),n;return o=>{let a=t[r++%
t.length].replace(/\/$/,""),d=n&&(i(n)||!i(a))?n:a;return n=void 0,e(d,{frame(l){n=l.goodbye?.metadata?.elsewhere??n,o.frame(
l)},closed:l=>o.closed(l)})}}var yi=new WeakMap,tt=class extends M{constructor(){super("OFFLINE","the stream has to be o\
pened again")}};var Gt=class extends M{constructor(t){super(t.title??"",`${t.title}: ${t.detail}`);this.problem=t}},Du=3e5,mr=8,Cu=8,pd=2**
40,fr=class{constructor(e,t,i){this.options=e;this.owner=t;this.#e=new Set;this.#t=new Map;this.#i=[];this.#s=[];this.#r=
!1;this.#o=pd;this.#d=[];this.#l=0;this.#c=0;this.#h=0;this.welcome={};this.welcomed=!1;this.upgraded=!1;this.#a=new ur(
i,{probe:()=>this.probe(),pongTime:()=>this.#n?.pongTime,silent:()=>this.end(z("the gateway is silent"))}),this.#y().catch(
r=>this.end(r))}#e;#t;#i;#s;#n;#r;#o;#a;#d;#l;#c;#h;#u;#f;async#y(){let{user:e,device:t,appVersion:i,dial:r}=this.options,
n=await this.options.token?.();if(this.#r)return;this.#n=r({frame:a=>this.#m(a),closed:a=>this.end(a)});let o={user:e,device:t,
token:n,app_version:i};yi.set(o,async()=>{this.upgraded=!0,this.#r||await this.owner.upgraded()}),this.#g({hello:o},a=>{
if(!a.welcome)return this.end(z("the gateway has sent no welcome"));this.welcome=a.welcome,this.welcomed=!0,this.#s=[];for(let d=0;d<
mr;d++)this.#v(d);this.owner.welcomed(),this.#x(Math.max(a.welcome.heartbeat_millis??0,100)),this.#k(a.welcome)})}get dialled(){
return!!this.#n}get alive(){return!this.#r}end(e){if(!this.#r){this.#r=!0,this.#e.forEach(t=>clearTimeout(t)),this.#a.stop(),
this.#n?.close();for(let t of this.#i.splice(0))t.reject(e instanceof tt?e:z());this.owner.ended(Y(e,"OFFLINE"))}}send(e){
this.#r||(this.#c=Date.now(),e.append&&!this.welcomed&&this.#s.push(e),this.#a.sent(e),this.#n.send(e))}call(e){return new Promise(
(t,i)=>{if(this.#r)throw z();let r=this.#i.push({request:e,resolve:t,reject:i})-1;r<mr&&this.welcomed&&this.#v(r)})}#v(e){
let t=this.#i[e];t&&this.#g(t.request,i=>{this.#i.splice(this.#i.indexOf(t),1),this.#v(mr-1),t.resolve(i)})}watch(e){if(!this.
welcomed)return;let t=this.#f;this.#f=e,t||this.#p()}#p(){let e=this.#f;this.#g({watch:{...e,merge_receipts:this.welcome.
merges_receipts||void 0}},({problem:t})=>{if(t&&q(t))return this.#w(1e3,()=>this.#p());this.owner.watched(e,t),this.#f!==
e?this.#p():this.#f=void 0})}probe(){if(!this.welcomed)return;let e=Date.now();this.#d.push(this.#g({ping:{}},({pong:t={}})=>this.#_(
e,t))),this.#d.length>Cu&&this.#t.delete(this.#d.shift())}#m(e){if(this.#r||(this.#a.heard(e),this.#l=Date.now(),e.coming_bytes))
return;if(((e.problem??e.report_failed?.problem)?.status??0)>=500&&(this.#h=0),e.goodbye){for(let{id:r}of this.#s)this.owner.
frame({id:r,problem:{title:Rt}});return this.#T(e.goodbye)}let t=m(e.id);if(t<pd)return this.owner.frame(e);let i=this.#t.
get(t);this.#t.delete(t),i?.(e)}#g(e,t){let i=++this.#o;return this.#t.set(i,t),this.send({...e,id:String(i)}),i}#w(e,t){
if(this.#r)return;let i=setTimeout(()=>this.#e.delete(i)&&t(),Math.min(e,2**31-1));this.#e.add(i)}#T(e){let t=this.welcomed&&
e.title==="INVALID_ARGUMENT"?this.#i.splice(0,mr):[];for(let i of t)i.reject(new Gt(e));this.end(new Gt(t.length>0?{...e,
retry_after_millis:0}:e))}#x(e){let t=Date.now(),i=t-Math.min(this.#l,this.#c),r=this.upgraded&&t-this.#h<Du&&i>=0&&i<e,
n=t+e-(r?i:0);r||this.probe(),this.#w(n-t,()=>{Date.now()>n+e+Vo?this.end(z("the device has slept")):this.#x(e)})}#_(e,t){
let i=Math.abs(Date.now()-e)/2;this.#a.measured(2*i);let r=this.#n.clockStep??1,n=Math.round(m(t.clock_millis)+r/2-e-i),
o=Math.ceil(i+r/2)+1,a=this.#u,d=a&&Math.abs(n-a.clockOffset)>o+a.clockError;m(t.clock_millis)&&(!a||o<=a.clockError||d)&&
(this.#u={clockOffset:n,clockError:o}),this.#h=t.cluster_available?Date.now():0,this.owner.pong(!!t.cluster_available,this.#u)}#k({
expires_in_millis:e}){let{token:t}=this.options;if(e===void 0||!t)return;let i=m(e)/2,r=o=>this.#k(o?.welcome??{expires_in_millis:String(
i)}),n=async()=>this.#g({renew:await t()},r);this.#w(Math.max(i,100),()=>n().catch(()=>r()))}};var Au=1e3,gd=3e4,pr=class{constructor(e,t){this.options=e;this.subscriber=t;this.status=mi;this.#i=0;this.#n=new bi;this.#o=
!1;this.#a=new AbortController;let{signal:i}=this.#a;globalThis.addEventListener?.("online",()=>this.#d(!0),{signal:i}),
globalThis.addEventListener?.("offline",()=>this.#d(!1),{signal:i});let r=()=>document.hidden?t.suspending():this.#l();globalThis.
document?.addEventListener("visibilitychange",r,{signal:i});let n={signal:i,capture:!0};globalThis.document?.addEventListener(
"freeze",()=>t.suspending(),n),globalThis.addEventListener?.("pagehide",()=>t.suspending(),n),this.wanted=!e.offline}#e;#t;#i;#s;#n;#r;#o;#a;begin(e){
this.#r=e,this.status.phase!=="stopped"&&this.setOnline(this.wanted)}setOnline(e){this.wanted=e,this.#c(e?"connecting":"\
offline")}fail(e){this.#a.abort(),this.#c("failed",e)}watch(e){this.#s=e,this.status.phase==="online"&&this.#e.watch(e)}async call(e){
if(this.status.phase!=="online")throw z();if(e.search&&this.#e.welcomed&&!this.#e.welcome.searches)throw new M("UNSUPPOR\
TED","the gateway does not search: start it with --search");return this.#e.call(e).catch(t=>t instanceof tt?this.call(e):
Promise.reject(t))}async search(e){let{search:t,problem:i}=await this.call({search:e});if(!t)throw zs(i);return t}hurry(){
this.status.phase==="connecting"&&!this.#e&&this.#c("connecting")}#d(e){this.wanted&&this.status.phase!=="stopped"&&this.#c(
e?"connecting":"offline")}#l(){this.status.phase==="online"?this.#e.probe():this.hurry()}#c(e,t){if(this.status.phase!==
"failed"){if(this.#e?.end(z()),clearTimeout(this.#t),this.#i=0,this.#r&&e!=="failed")return this.#h("offline",this.#r);this.#h(
e,t),e==="connecting"&&this.#f()}}#h(e,t){this.#u({phase:e,error:t&&{reason:t.reason,message:t.message}})}#u(e){this.status=
{...this.status,...e},this.subscriber.statusChanged()}#f(){let e=Date.now(),t=async()=>{try{return await this.options.token()}catch(r){
throw r instanceof ot&&queueMicrotask(()=>i.end(r)),r}},i=new fr({...this.options,token:this.options.token&&t},{upgraded:()=>this.
subscriber.connected(i),welcomed:()=>{this.#u({phase:"online",error:void 0,clusterAvailable:!0,receiptsOnScreen:i.upgraded}),
i.upgraded||this.subscriber.connected(i),this.#s&&i.watch(this.#s)},frame:r=>this.subscriber.frame(r),watched:(r,n)=>this.
subscriber.watched(r,n),pong:(r,n)=>{this.#u({clusterAvailable:r}),n&&this.subscriber.measured(n)},ended:r=>{if(this.#e=
this.#s=void 0,(i.welcomed||i.upgraded)&&this.subscriber.disconnected(),r instanceof tt&&i.welcomed)return this.#f();i.welcomed||
(this.#o||=i.dialled&&!(r instanceof Gt)),Date.now()-e>gd&&(this.#i=0),this.#y(r)}},this.#n);this.#e=i}#y(e){if(e instanceof
ot)return this.#h("stopped",e);let t=e instanceof Gt?e.problem:void 0;if(t?.title==="REPLACED"&&this.#o)this.#o=!1;else if(!q(
t)||t?.status===401&&!this.options.token)return this.#h("stopped",e);let i=Math.random()*Math.min(Au*2**this.#i++,gd);this.#h(
"connecting",e),this.#t=setTimeout(()=>this.#f(),t?.retry_after_millis??i)}};var f=(s,e=Number.MAX_SAFE_INTEGER)=>({first:s,last:e}),R=s=>f(s,s);function w(s,e){for(let t=0,i=s.length;t<i;){let r=t+
i>>>1,n=s[r];if(n.last<e)t=r+1;else if(n.first>e)i=r;else return n}}function zo(s,e){return e.last<e.first||(w(s,e.first)?.
last??-1)>=e.last}function O(s,e){if(e.last<e.first)return s;let t=[],i=[];for(let r of s)r.last+1<e.first?t.push(r):r.first>
e.last+1?i.push(r):e=f(Math.min(r.first,e.first),Math.max(r.last,e.last));return[...t,e,...i]}function _(s,e){if(e.last<
e.first)return s;let t=[];for(let i of s)i.first<e.first&&t.push(f(i.first,Math.min(i.last,e.first-1))),i.last>e.last&&t.
push(f(Math.max(i.first,e.last+1),i.last));return t}function gr(s,e){let t=[],i=0;for(let r of s){let{first:n}=r;for(let o;(o=
e[i])&&o.first<=r.last&&(o.first>n&&t.push(f(n,o.first-1)),n=Math.max(n,o.last+1),!(n>r.last));i++);n<=r.last&&t.push(f(
n,r.last))}return t}function Pe(s,e){return s.map(t=>f(Math.max(t.first,e.first),Math.min(t.last,e.last))).filter(t=>t.first<=
t.last)}function bd(s,e,t){for(let i of[...Pe(s,f(1,e))].reverse()){if(i.last+1-i.first>=t)return i.last+1-t;t-=i.last+1-
i.first}return 1}var[vi,ds,ls]=[0,1,2];function Dt(s){let e=s.attributes?.["tidemark.priority"];return e==="low"?vi:e==="high"?ls:ds}var $t="tidemark.salt",Eu=/^[A-Za-z0-9_-]{22}$/;function J(s){if(!Eu.test(s.attributes?.[$t]??""))return s;let e={...s.attributes};
return delete e[$t],{...s,attributes:e}}function yd(s){return s.kind==="arrived"?{...s,new:J(s.new)}:s.kind==="revised"?
{...s,old:J(s.old),new:J(s.new)}:"operation"in s?{...s,operation:J(s.operation)}:s}var Lu=256,Iu=100,vd=s=>new Promise(e=>setTimeout(e,s)),br=class{constructor(e){this.access=e;this.handlers=new Map;this.#e=
new Set;this.#t=[vi,ds,ls].map(()=>new Map)}#e;#t;wake(e,t){for(let i of this.#t)i.delete(e);for(let[i,r]of this.handlers)
!t||!e.startsWith(i)||t.consumed>=t.complete||(this.#t[Dt(t)].set(e,t.priority),!this.#e.has(e)&&(this.#e.add(e),this.#s(
e,r).catch(()=>this.#e.delete(e))))}#i(e){let t=this.#t.findIndex(i=>i.has(e)&&i.get(e)!==k.OnScreen);return t>=0&&!this.
access.ended()&&this.#t.slice(t+1).some(i=>i.size>0)}async#s(e,t){let[i,r,n]=await this.access.look(async o=>{let a=o.timeline(
e)??Me(e),d=Math.min(Math.max(a.consumed,j(a)-1)+Lu,a.complete);return[a.consumed,d,await o.messages(e,f(a.consumed+1,d))]});
for(let o of n)for(this.#i(e)&&await vd(Iu);!this.access.ended()&&!await qu(t,o);)await vd(1e3);await this.access.write(
(o,a)=>(this.#e.delete(e),o.markConsumed(a,e,i,r)))}};async function qu(s,e){try{return await s(J(e)),!0}catch{return!1}}var wi=class{constructor(e,t,i){this.field=e;this.limit=t;this.unit=i;this.#e=new Map;this.#t=new Map;this.all=new Set}#e;#t;check(e,t){
let i=new Set(this.of(e).filter(o=>this.#t.get(o)===1)),r=new Set(t.filter(o=>i.has(o)||!this.all.has(o))),n=this.all.size-
i.size+r.size;v(n<=this.limit,this.field,`would have ${n} ${this.unit} on this device; limit is ${this.limit}`)}set(e,t){
this.#i(e,-1),t.length>0?this.#e.set(e,[...new Set(t)]):this.#e.delete(e),this.#i(e,1)}#i(e,t){for(let i of this.of(e)){
let r=(this.#t.get(i)??0)+t;this.#t.set(i,r),this.all.add(i),!(r>0)&&(this.#t.delete(i),this.all.delete(i))}}of(e){return this.#e.
get(e)??[]}};var yr=class{constructor(e,t){this.timeline=e;this.changed=t;this.open=!1;this.nextPage="";this.#e=new Map;this.#t=0;this.#i=
!1}#e;#t;#i;#s;byUser(){if(!this.#i)return;let e=new Map;for(let[t,{delivered:i,read:r,from:n}]of this.#e){let o=C(t),a=e.
get(o)??{delivered:0,read:0};t===o&&(a.read=r),a.delivered=Math.max(a.delivered,i,a.read),n>(a.from??0)&&(a.from=n),e.set(
o,a)}for(let t of e.values())for(let i of["delivered","read"])t[i]<(t.from??0)&&(t[i]=0);return Object.fromEntries(e)}take({
reader:e="",delivered_seq_id:t,read_seq_id:i,from_seq_id:r,log_index:n}){let o=m(n);if(e.endsWith("#tidemark.hidden")||o<
(this.#e.get(e)?.logIndex??0))return;let a={delivered:m(t),read:m(i),from:m(r),logIndex:o};this.#e.set(e,a),this.#i=!0,this.
changed()}count(e){if(this.clear(),!!e.read?.length){this.counts=e,this.nextPage=void 0;for(let t of e.highest??[])this.
take({...t,reader:t.user})}}readBy(e){if(!this.counts)return;let t={};for(let i of e.map(u)){for(let r of this.counts.read??
[])u(r)<=i&&(t[i]=m(r.users));i>m(this.counts.last_seq_id)&&(t[i]=0)}return t}restart(e){this.open=e,this.nextPage=e?void 0:
"",this.#t++,clearTimeout(this.#s);for(let t of this.#e.values())t.logIndex=0}clear(){this.restart(this.open),this.nextPage=
"",this.#e.clear(),this.counts=void 0,this.#i=!0,this.changed()}async list(e){let t=this.#t,i=this.nextPage;if(i===void 0)
return;this.nextPage=void 0;let r={list_cursors:{timeline:this.timeline,page_size:1e3,page_token:i}},{list_cursors:n,problem:o}=await e(
r).catch(()=>({}));if(t!==this.#t)return;let a=d=>{this.nextPage=d,this.list(e)};for(let d of n?.cursors??[])this.take(d);
n?a(n.next_page_token||void 0):q(o)&&(this.#s=setTimeout(a,o?.retry_after_millis??1e3,i))}};var vr=class{constructor(e){this.changed=e}#e=new Map;#t=new Map;#i=new Set;#s=!1;find(e=""){return this.#e.get(e)}of(e){
return this.#e.has(e)||this.#e.set(e,new yr(e,()=>this.changed(e))),this.#e.get(e)}opening(e){return this.find(this.#t.get(
e))}needsWatch(e){return!this.#s||this.#i.has(e)}reset(e){this.#s=e,this.#t.clear(),this.#i.clear();for(let t of this.#e.
values())t.restart(!1)}clear(e){for(let[t,i]of this.#e)(!e||t===e)&&i.clear()}keep(e){for(let[t,i]of this.#e)i.open||e.includes(
t)||(i.restart(!1),this.#e.delete(t))}sent({id:e,open:t,subscribe:i,unsubscribe:r}){for(let n of t?.close??[])this.#n(n);
r&&this.#n(r);for(let{timeline:n="",background:o}of i?.timelines??[])this.#n(n),o||this.#i.add(n);if(t){let n=t.follow.timeline;
this.#i.delete(n),this.#t.set(e,n),this.of(n).restart(!0)}return!!(t??i??r)}received({id:e,opened:t,ended:i}){let r=this.#t.
get(e)??i?.metadata?.timeline;return r?(this.#t.delete(e),t?t.next_page_token&&this.find(r)?.open&&(this.of(r).nextPage=
t.next_page_token):this.#n(r),!0):!1}#n(e){this.#i.delete(e),this.find(e)?.open&&this.of(e).restart(!1)}};var ju=64,Fu=262144,Uu=8e3,wd=(s,e,t)=>`${s}
${e}
${C(t)}`,wr=class{constructor(e){this.changed=e}#e=new Map;take(e){switch(e.kind){case"history_changed":return this.forget(
"");case"diverged":case"deleted":case"left":return this.forget(`${e.timeline}
`);case"revised":return this.forget(`${e.timeline}
${u(e.new)}
`);case"news":e.frame.signal?.type==="tidemark.stream"&&this.#i(e.frame.signal)}}over({timeline:e,messages:t,blocked:i}){
let r;for(let n of t){let o=this.#e.get(wd(e.id,u(n),n.sender));!o?.timer||n.revision||i?.includes(u(n))||(r??={},r[u(n)]=
_t({payload:Te(o.text)}).replace(/\uFFFD$/,""))}return r}forget(e){for(let t of this.#e.keys())t.startsWith(e)&&this.#t(
t)}#t(e){clearTimeout(this.#e.get(e)?.timer),this.#e.delete(e),this.changed(e.split(`
`)[0])}#i(e){let t=Qs(e),i=/^(\d+) (\d+) /.exec(String.fromCharCode(...t.subarray(0,32))),r=e.timelines?.[0];if(!i||!r)return;
let n=wd(r,Number(i[1]),e.sender),o=this.#e.get(n),a=t.subarray(i[0].length),d=Number(i[2]),l=d+a.length,c=o&&(o.timer||
d>0)?o.text:new Uint8Array;if(d>c.length||l===0||l>Fu)return;let h={text:new Uint8Array(Math.max(l,c.length))};h.text.set(
a,d),h.text.set(c),h.timer=setTimeout(()=>{h.timer=void 0,this.changed(r)},Uu),clearTimeout(o?.timer),this.#e.delete(n),
this.#e.set(n,h),this.changed(r),this.#e.size>ju&&this.#t(this.#e.keys().next().value)}};var Nu=1024,kd=32,xd=s=>/^(presence|typing|receipts|shown)$/.test(s.of),Bu=JSON.stringify({presence:[],receipts:[]}),kr=class{constructor(e,t){
this.user=e;this.source=t;this.shown=new wi("the screen",kd,"conversations");this.#e=new wi("presence",Nu,"users");this.#t=
new wi("receipts",kd,"timelines");this.#i=new Set;this.#s=new Set;this.#n=new Map;this.#r=new lr(e=>this.#p(t=>t.of==="t\
yping"&&t.timeline===e));this.#o=new vr(e=>this.#p(t=>t.of==="receipts"&&t.timeline===e));this.#a=new wr(e=>this.source.
overlayChanged?.(e));this.#l=!1}#e;#t;#i;#s;#n;#r;#o;#a;#d;#l;observe(e,t){let i={query:e,observer:t},r=e.of==="presence"?
[]:[e.timeline];return this.#u(i,e.of==="presence"?e.users:[],e.of==="receipts"?r:[],r),this.#s.add(i),this.#m(i),()=>{this.#s.
delete(i)&&this.#u(i,[],[],[])}}watch(e,[t,i]){let r=new Set(this.#e.of(e));return this.#u(e,t,i,[]),i.length>0?this.#i.
add(e):this.#i.delete(e),this.#v(t.filter(n=>!r.has(n))).map(([n,o])=>({user:n,devices:o}))}connected(e){this.#d={wish:Bu,
watched:[]},this.#o.reset(e),this.#f()}disconnected(){this.#d=void 0,this.#o.reset(!1),this.#r.clear(),this.#a.forget(""),
this.#n.clear(),this.#p(e=>e.of==="presence")}watching({presence:e,receipts:t=[]}){let i=new Set(e??this.#n.keys());for(let r of this.#n.
keys())i.has(r)||this.#n.delete(r);this.#d&&(this.#d.watched=t);for(let r of t)this.#o.find(r)?.counts&&this.#h({timeline:r});
this.#f()}sent(e){this.#d&&this.#o.sent(e)&&this.#f()}received(e){let t=e.opened&&!e.opened.receipt_counts?this.#o.opening(
e.id):void 0;t?.counts&&this.#h({timeline:t.timeline}),this.#o.received(e)&&this.#f();let i=e.opened?.receipt_counts?.timeline;
if(i&&this.#d?.watched.includes(i)&&(this.#o.of(i).nextPage=""),!e.presence)return;let{user:r="",devices:n=0}=e.presence;
this.#n.set(r,n),this.#p(o=>o.of==="presence"&&o.users.includes(r))}take(e){if(this.#d&&this.#a.take(e),e.kind==="arrive\
d"&&!e.new.silent&&this.#r.stop(e.timeline,C(e.new.sender)),(e.kind==="history_changed"||e.kind==="diverged"||e.kind==="\
deleted")&&(this.#o.clear("timeline"in e?e.timeline:void 0),this.#f()),e.kind!=="news"||!this.#d)return;let{receipt:t,signal:i,
receipt_counts:r}=e.frame;r&&!this.#d.watched.includes(r.timeline)&&this.#h(r),t&&this.#c(t);let n=C(i?.sender);if(!(!i||
!n||n===this.user))for(let o of i.timelines??[])i.type===Ho&&this.#r.start(o,n),i.type===Go&&this.#r.stop(o,n)}overlaid(e){
let t=this.#a.over(e),i=this.#o.find(e.timeline.id)?.readBy(e.messages);return{...e,...t&&{streamed:t},...i&&{readBy:i}}}end(){
this.#s.clear(),this.disconnected()}#c(e){let t=this.#o.find(e.timeline);t?.counts&&C(e.reader)!==this.user&&this.#h({timeline:e.
timeline}),t?.take(e)}#h(e){this.#o.find(e.timeline)?.count(e),this.source.overlayChanged?.(e.timeline),this.#f()}#u(e,t,i,r){
let n=[[this.#e,t],[this.#t,i],[this.shown,r]],o=this.shown.all.size;for(let[a,d]of n)a.check(e,d);for(let[a,d]of n)a.set(
e,d);this.shown.all.size!==o&&this.source.shownChanged(),this.#f()}#f(){this.#l||queueMicrotask(()=>this.#y()),this.#l=!0}#y(){
this.#l=!1;let e=[...this.#s].flatMap(o=>this.#t.of(o));this.#o.keep(e);let t=this.#d;if(!t)return;let i=[...this.#i].flatMap(
o=>this.#t.of(o)),r=[...this.#t.all].filter(o=>i.includes(o)||this.#o.needsWatch(o)),n={presence:[...this.#e.all].sort(),
receipts:r.sort()};t.wish!==JSON.stringify(n)&&this.source.watch(n),t.wish=JSON.stringify(n),t.watched=t.watched.filter(
o=>r.includes(o));for(let o of e){let a=this.#o.of(o);(a.open||t.watched.includes(o))&&a.list(this.source.call)}}#v(e){return e.
filter(t=>this.#n.has(t)).map(t=>[t,this.#n.get(t)])}#p(e){for(let t of this.#s)!t.due&&e(t.query)&&this.#m(t)}#m(e){e.due=
!0,queueMicrotask(()=>{if(e.due=!1,!this.#s.has(e))return;let t=this.#g(e.query),i=e.told;e.told=JSON.stringify([t]),e.told!==
i&&e.observer(t)})}#g(e){return e.of==="presence"?Object.fromEntries(this.#v(e.users)):e.of==="typing"?this.#r.of(e.timeline):
e.of==="receipts"?this.#o.of(e.timeline).byUser():void 0}};var xr=class{constructor(){this.beneath=new Map;this.#e=new Map}#e;follow(e,t,i){let r=this.#e.get(t)??new Map;i===k.Background?
r.delete(e):r.set(e,i),r.size>0?this.#e.set(t,r):this.#e.delete(t);let n=Math.max(k.Background,...r.values());return this.
beneath.has(t)?(this.beneath.set(t,n),[t,k.OnScreen]):[t,n]}leave(e){let t=[...this.#e].filter(([,i])=>i.has(e));for(let[
i,r]of t)r.size===1&&this.forget(i);return t.filter(([i])=>this.#e.has(i)).map(([i])=>this.follow(e,i,k.Background))}forget(e){
this.#e.delete(e)}*review(e,t,i){for(let[r,n]of this.beneath)e.has(r)||(this.beneath.delete(r),n!==k.OnScreen&&t(r)===k.
OnScreen&&(yield[r,n]));for(let r of e){let n=t(r),o=this.beneath.has(r);(n===void 0?o||!i:o&&n===k.OnScreen)||(this.beneath.
set(r,n??k.Background),yield[r,k.OnScreen])}}};var Ko="v",Tr=class{constructor(e,t){this.disk=e;this.follow=t;this.priorities=new xr;this.#e="{}"}#e;async load(){let[e={}]=await ne(
this.disk,Ko,Ko);this.#e=JSON.stringify(e),this.priorities.beneath=new Map(Object.entries(e))}async apply(e){for(let t of e)
this.#t(),await this.follow(...t);this.#t(),this.disk.riders.size>0&&await this.disk.commit({deletes:[],puts:new Map})}#t(){
let e=JSON.stringify(Object.fromEntries(this.priorities.beneath));e!==this.#e&&this.disk.riders.set(Ko,e),this.#e=e}};function Z(s,{type:e="",payload:t="",attributes:i={}}){let r={...s,type:e,payload:t,attributes:i};return delete r.withheld,
r}function ki(s){if(!s.gap)return s;let e={...s};return delete e.gap,e}var xi=s=>!s.source&&!!s.revises,be=s=>!s.revises&&
!s.silent,ut=(s,e)=>!!s.threads&&I(e)>0,Vt=(s,e)=>(s.tag??"")===(e.tag??"")&&!s.withoutReplies==!e.withoutReplies,cs=(s,e)=>!H(
e)&&(!s.tag||ue(e).includes(s.tag))&&!(s.withoutReplies&&I(e)),Td=(s,e)=>e.kind!=="append"||cs(s,e);function us(s,e){let t=u(s.revision);for(let i of e){let r=i.timeline===s.timeline&&i.target===u(s),n=i.seqId>0&&i.seqId<=
t;if(!r||n||i.reason||i.adrift||s.revision?.redacted)continue;let o=i.kind==="recall",a={revision:String(m(s.revision?.revision)+
1),redacted:o};s={...Z(s,o?{}:i),revision:a}}return s}function _d(s,e,t){let i=s.newest&&us(s.newest,e);for(let r of e){
if(!Ot(r)||ut(s,r)||r.seqId>0&&r.seqId<=u(s.newest))continue;let n=r.clientTime||void 0;i=Z({timeline:s.id,message_id:r.
id,sender:r.sender??t,client_time:n},r)}return i===s.newest?s:{...s,pendingNewest:i}}function Md(s,e,t){let i=new Map(e.map(r=>[r.timeline,[]]));for(let r of e)i.get(r.timeline).push(r);return s.flatMap(r=>{
let n=i.get(r.id)?.filter(l=>!Zs(r,l))??[],o=r.listed||r.left||r.role||r.announced>0||n.length>0,a=r.hidden&&!n.some(l=>Ot(
l)||jo(l));if(!o||a||r.id==="settings/"+C(t))return[];let d=n.filter(jo).length;return _d(d>0?{...r,failed:d}:r,n,t)})}var Wu=s=>s.
unread>0||s.markedUnread&&!s.hidden;function hs(s){let e=s.filter(n=>n.listed&&Wu(n)&&Xs(n.id)),t=e.filter(n=>!n.muted),
i=n=>n.reduce((o,a)=>o+a.unread,0),r={unread:i(e),badge:i(t),unreadDialogs:e.length,badgeDialogs:t.length};for(let{unreadMentions:n,
muted:o}of e)n&&(r.mentions=(r.mentions??0)+n,o&&(r.mutedMentions=(r.mutedMentions??0)+n));return r}var _r=class{constructor(e){this.subject=e}#e=new Set;add(e,t){let i={query:e,observer:t,due:!1};return this.#e.add(i),this.#t(
i),()=>{this.#e.delete(i)}}take({events:e,changed:t,blocksChanged:i}){let r=e.flatMap(n=>"operation"in n?[n.timeline]:[]);
this.notify(n=>i&&(n.of==="window"||n.of==="blocks")?!0:n.of==="window"?t.includes(n.timeline)||r.includes(n.timeline):n.
of==="timelines"?t.length>0||r.length>0&&!("totals"in n):n.of==="outbox"&&r.length>0)}notify(e){for(let t of this.#e)e(t.
query)&&this.#t(t)}#t(e){if(e.due)return;e.due=!0;let t=i=>queueMicrotask(()=>this.#e.has(e)&&e.observer(i()));if(e.query.
of==="status")return t(()=>(e.due=!1,this.subject.status()));this.subject.look(async i=>{e.due=!1;let r=this.#e.has(e)&&
await this.#i(i,e.query);t(()=>r)}).catch(()=>e.due=!1)}async#i(e,t){if(t.of==="outbox")return e.outbox().map(J);if(t.of===
"blocks")return e.blocks();if("totals"in t)return hs(e.timelines());if(t.of!=="window"){let a=e.timelines().filter(d=>!e.
isFeed(d.id)).map(Od);return Md(a,e.outbox().map(J),this.subject.reader)}let{timeline:i,messages:r,pending:n,...o}=await this.
subject.view(t.timeline,t);return{...o,timeline:Od(i),messages:r.map(J),pending:n.map(J)}}};function Od(s){let e=s.newest&&
J(s.newest);return e===s.newest?s:{...s,newest:e}}var Mr=class{#e=[];send(e,t,i){let r=this.#e.length>0;for(let n of t)this.#e.push([e,n]);r||(t.some(n=>n.open)?i.then(()=>this.
flush()):this.flush())}flush(){for(let[e,t]of this.#e.splice(0))e.send(t)}};var Hu=3e4,Sd="UNAVAILABLE";function Pd(s,{timeoutMillis:e,signal:t}){let i=e??Hu,r=[];return new Promise((n,o)=>{let a=()=>o(
new M("CANCELLED","the sync was aborted"));if(t?.aborted)return a();let d="",c=setTimeout(()=>o(new M("DEADLINE_EXCEEDED",
`the sync took over ${i} ms${d}`)),Math.min(i,2**31-1));t?.addEventListener("abort",a),r.push(()=>clearTimeout(c),()=>t?.
removeEventListener("abort",a)),r.push(s.observe({of:"status"},({error:y})=>d=y?": "+y.message:""));let h=()=>r.push(s.observe(
{of:"synced"},n,p)),p=y=>{if(y.reason!==Sd)return o(y);d=": "+y.message;let T=setTimeout(h,1e3);r.push(()=>clearTimeout(
T))};h()}).finally(()=>r.forEach(n=>n()))}async function Jo(s,e,t){if(e.length===0)return[];let i=await t({list_cursors:{
reader:s,timelines:e}}).catch(()=>({}));if(i.problem&&q(i.problem))throw new M(Sd,zs(i.problem).message);if(i.problem&&e.
length>1){let a=[e.slice(0,e.length>>1),e.slice(e.length>>1)];return(await Promise.all(a.map(d=>Jo(s,d,t)))).flat()}let{
cursors:r=[],failed:n=[]}=i.list_cursors??{},o=n.filter(({error:a})=>a?.reason==="TIMELINE_NOT_FOUND");return[...r,...o].
map(a=>({head:{timeline:a.timeline,seq_id:a.last_seq_id}}))}var Or=class{#e=new Set;add(e){return this.#e.add(e),()=>{this.#e.
delete(e)}}get waiting(){return this.#e.size>0}review({phase:e,error:t},i){let r=e!=="online"&&e!=="connecting";for(let n of this.#e)
e==="online"&&n.connected?.(),!(!r&&!(i&&n.begun))&&(this.#e.delete(n),r?n.reject(t?new M(t.reason,t.message):z()):n.resolve())}};var Gu=1e3,Rd=3e4,Sr=class{constructor(e){this.store=e;this.riders=new Map;this.#e=new os;this.#t=[];this.#i=0;this.#s=0}#e;#t;#i;#s;get pause(){
return this.#i}async scan(e,t){let i=await this.store.scan(e,t);if(!this.readOnly)return i;let r=i.filter(([n])=>!this.#t.
some(([o,a])=>o<=n&&n<=a));return[...new Map([...r,...await this.#e.scan(e,t)])].sort(([n],[o])=>n<o?-1:1)}async commit(e){
return this.riders.forEach((t,i)=>e.puts.set(i,t)),this.riders.clear(),this.readOnly?(this.#t=this.#t.concat(e.deletes),
this.#e.commit(e)):this.#n(e)}async probe(){return this.#n({deletes:[],puts:new Map(await this.store.scan(Be,Be))})}retry(){
this.readOnly=void 0,this.#e=new os,this.#t=[]}async#n(e){try{await this.store.commit(e)}catch(t){let i=Y(t,"STORE");throw i.
reason!=="STORE"||(this.readOnly=new M("READ_ONLY","the local store cannot be written: "+i.message,{cause:t}),this.#i=Date.
now()-this.#s>2*Rd?Gu:Math.min(2*this.#i,Rd),this.#s=Date.now()),i}}};var Dd=1e3,$u=100;function ms(s,e){let t=new Set(s);for(let{user:i,blocked:r}of e)r?t.add(i):t.delete(i);return t}var Pr=class{constructor(e,t){
this.ledger=e;this.link=t}#e={users:[],version:0,history:"",unsent:[],own:[]};#t=!1;#i=[];async load(){let[e=this.#e]=await ne(
this.ledger.store,ir,ir);if(![e.users,e.unsent,e.own].every(Array.isArray))throw Pt("the blocks lack a field");this.#e=e,
this.ledger.blocked=ms(e.users,e.unsent),this.#i=e.unsent.map(t=>t.user)}hasFound(){return this.#i.length>0}#s(e){this.ledger.
emit({kind:"refused",timeline:this.ledger.settings,reason:e})}dropFound(e){this.hasFound()&&this.#s(e),this.#n(this.#i),
this.#r()}#n(e){let t=i=>!e.includes(i);this.#e.unsent=this.#e.unsent.filter(i=>t(i.user)),this.#e.attempted&&=this.#e.attempted.
filter(t),this.#i=this.#i.filter(t)}hasUnsent(){return this.#e.unsent.length>0}users(){return[...this.ledger.blocked].sort(
W)}has(e){return this.ledger.blocked.has(C(e))}check(e,t){ns(e),v(e!==this.ledger.config.user,"user","must be another us\
er");let i=!t||this.has(e)||this.ledger.blocked.size<Dd;v(i,"user",`cannot be blocked: the limit is ${Dd} users`)}set(e,t){
this.#n([e]),this.#e.unsent.push({user:e,blocked:t}),this.#r()}#r(){let e=this.ledger.blocked,t=ms(this.#e.users,this.#e.
unsent);if(this.ledger.blocked=t,this.ledger.batch.puts.set(ir,JSON.stringify(this.#e)),e.size===t.size&&[...e].every(n=>t.
has(n)))return;this.ledger.out.blocksChanged=!0;let i=[...e].some(n=>!this.has(n)),r=this.link.up&&!this.link.hasState&&
!this.hasUnsent()?"stale":"uncounted";for(let n of this.ledger.timelines.values())n.unreadMentions||i&&n.unread>0?this.ledger.
change(n.id)[r]=!0:this.has(n.newest?.sender)!==!!n.newestBlocked&&this.ledger.change(n.id)}isOutdated(){let{users:e,version:t,
history:i}=this.#e,{blocksVersion:r}=this.link,n=(e.length>0||t>0)&&i!==this.ledger.account.history;return r!==void 0&&(r!==
t||n)}request(e){this.link.busy.has("blocks")||(this.isOutdated()?this.list("blocks"):e&&!this.link.awaitsSync()&&this.hasUnsent()&&
this.#d())}list(e,t){let{history:i}=this.ledger.account,r=this.link.blocksVersion;this.link.ask(e,{list_blocks:{user:this.
ledger.config.user}},({list_blocks:n,problem:o})=>(!n&&q(o)?this.link.pause(o):i===this.ledger.account.history&&(this.link.
blocksVersion===r&&(this.link.blocksVersion=void 0),n&&this.#o(n.users??[],m(n.version),i)),t?.()))}#o(e,t,i){this.#a(e,
t);let{own:r,unsent:n}=this.#e;for(let o of i===this.#e.history?[]:r)!e.includes(o)&&!n.some(a=>a.user===o)&&n.push({user:o,
blocked:!0});this.#e={users:e,version:t,history:i,unsent:n,own:r.filter(o=>e.includes(o))},this.#r()}#a(e,t){let i=this.#e;
if(!i.attempted||t<=Math.max(i.version,i.applied??0))return;let r=n=>i.users.includes(n)!==e.includes(n);if(!([...i.users,
...e].some(r)&&!i.attempted.some(r))){for(let n of i.unsent)i.attempted.includes(n.user)&&(n.blocked===e.includes(n.user)?
i.own=[...ms(i.own,[n])].sort(W):this.#s(Oe));this.#n(i.attempted)}}#d(){let e=(d,l)=>d.filter(c=>c.blocked===l),{unsent:t}=this.#e,
{history:i}=this.ledger.account,r=[...e(t,!1),...e(t,!0)].slice(0,this.#t?1:$u),[n,o]=[!0,!1].map(d=>e(r,d).map(l=>l.user)),
a={user:this.ledger.config.user,block:n,unblock:o};this.#e.attempted=r.map(d=>d.user),this.#r(),this.link.ask("blocks",{
update_blocks:a},({update_blocks:d,problem:l})=>{if(this.link.doubtOutcome(l),Ht(l)||(this.#e.attempted=void 0),this.#r(),
!d&&q(l))return this.link.pauseOutbox(l);let c=this.#e;if(d){c.applied=m(d.applied_index),c.users.length===0&&(c.history=
i),c.users=[...ms(c.users,r)],c.own=[...ms(c.own,r)].sort(W);let h=r.some(p=>!p.blocked);for(let p of this.ledger.timelines.
values())this.ledger.isSynced(p)||(p.unreadMentions||h&&p.unread>0)&&(this.ledger.change(p.id).uncounted=!0)}else if(r.length>
1){this.#t=!0;return}else this.#s(l?.title??"");c.unsent=c.unsent.filter(h=>!r.some(({user:p,blocked:y})=>p===h.user&&y===
h.blocked)),this.#t&&=c.unsent.length>0,this.#r()})}};function B(s,e){let t=Object.entries(s??{}).filter(([i,r])=>r!==void 0&&!e?.(i,r));return t.length>0?Object.fromEntries(
t):void 0}var fs={"named-mentions":"NOTIFICATION_LEVEL_NAMED_MENTIONS",nothing:"NOTIFICATION_LEVEL_NOTHING"},Ti={muted:void 0,
mutedUntilMillis:void 0,notificationLevel:void 0},Qo=(s,e)=>s.muted===e.muted&&s.mutedUntilMillis===e.mutedUntilMillis&&
s.notificationLevel===e.notificationLevel;function zt(s,e){let t=typeof e.muted=="boolean"?e:s;return B({...s,muted:t?.muted,
mutedUntilMillis:t?.mutedUntilMillis||void 0,notificationLevel:t?.notificationLevel&&fs[t.notificationLevel]&&t.notificationLevel,
pinned:e.pinned??s?.pinned,markedUnread:e.markedUnread??s?.markedUnread,attributes:B({...s?.attributes,...e.attributes})})}
function _i(s,e){let t={...s,attributes:B(s?.attributes,(i,r)=>e.attributes?.[i]===r)};return Qo(t,e)&&Object.assign(t,Ti),
t.pinned===e.pinned&&(t.pinned=void 0),t.markedUnread===e.markedUnread&&(t.markedUnread=void 0),B(t)}function Re(s={},e){
if(!e)return s;let t=zt(s,e),i=e.muted===void 0?s.timed:void 0;return B({...t,timed:i,attributes:B(t?.attributes,r=>e.attributes?.[r]===
"")})??{}}function Rr(s={},e){let t=Re(s,e);return["muted","mutedUntilMillis","notificationLevel","pinned","markedUnread"].
some(r=>(s[r]||0)!==(t[r]||0))||Object.keys(e.attributes??{}).some(r=>s.attributes?.[r]!==t.attributes?.[r])}var Yo=({payload:s})=>({
muted:s===Te("true")});var ps=s=>s.forward?s.first:s.last,ye=(s=[],e)=>({summaries:s,replies:s,tags:new Set(e)}),Mi=s=>s.summaries.length+s.tags.
size>0,gs=()=>({pages:[],unrevised:[],fresh:ye(),asking:ye(),wished:ye(),countAt:0,reacted:0,sentMarks:new Map,replied:[],
void:[],postponed:[],retryAt:0,toldTo:0,owedTo:0});function bs(s,e=0){let t=ie(s,{}),i=_(t.gaps,f(e+1));s.selections=s.quietReactions&&
!ci(s)&&i.length>0?[{...t,gaps:i}]:void 0,s.views=gs()}function ht({views:s},e=f(1)){for(let t of[s.fresh,s.asking])t.summaries=
_(t.summaries,e)}function ie(s,e){let{tag:t="",withoutReplies:i=!1}=e;return s.selections?.find(r=>Vt(r,e))??{tag:t,withoutReplies:i,
gaps:[],fetchedMillis:0}}var Dr=(s,e)=>w(ie(s,{}).gaps,e)??(s.threads&&w(ie(s,{withoutReplies:!0}).gaps,e));function He(s,e){
s.selections&&=s.selections.map(t=>({...t,gaps:e(t)}))}function Cr({views:s},e){for(let t of ue(e))for(let i of[s.fresh,
s.asking])i.summaries=_(i.summaries,R(lt(e))),i.tags.delete(t)}function Ct({views:s}){for(let e of[s.fresh,s.asking])e.replies=
[],e.tags.clear()}function Oi({views:s}){s.fresh=ye(),s.asking=ye()}var Si=(s,e)=>s.unsentTags?.find(t=>t.tag===e)?.read??
0;function ys(s,e){s.unsentTags=s.unsentTags?.some(e)?s.unsentTags.filter(e):void 0}var Pi=s=>s.threads?Math.max(s.threads.
read,s.unsentRead??0):0,Kt=(s,e)=>s.unsentFollows?.find(t=>t.root===e)?.following;function Jt(s,e){s.unsentFollows=s.unsentFollows?.
some(e)?s.unsentFollows.filter(e):void 0}var Cd=({follows:s})=>e=>!s?.some(({root:t,following:i})=>t===e.root&&i===e.following),Ar=s=>B({settings:s.unsent,follows:s.
unsentFollows,unreadFrom:s.rewound?s.read+1:void 0});function Ri(s,e){for(let t of["attempted","found"]){let{settings:i,
follows:r=[],unreadFrom:n}=s[t]??{},o=r.filter(Cd(e));s[t]=B({settings:_i(i,e.settings??{}),follows:o.length>0?o:void 0,
unreadFrom:e.unreadFrom?void 0:n})}}function Er(s,e,t){let{unsent:i={},unsentFollows:r}=s;return s.unsent=_i(i,e.settings??
{}),Jt(s,Cd(e)),!e.unreadFrom||!s.rewound?Rr(Re(t,s.unsent),i)||s.unsentFollows?.length!==r?.length:(s.rewound=void 0,s.
stale=!0,!0)}function Lr(s,e,t,i){let r=!e.dialog?.exists&&!!_i(t.settings,{markedUnread:!1});(Er(s.change(e.id),t,e.dialog)||
r)&&Di(s,e.id,i)}function Di(s,e,t){s.emit({kind:"refused",timeline:e,reason:t})}var Ci=class{#e;constructor(e){this.#e=Array.from(e,t=>t.charCodeAt(0))}raw(e){for(let t of e)this.#e.push(t);return this}fixed(e,t){
let i=atob(e??"");for(let r=0;r<t;r++)this.#e.push(i.charCodeAt(r)||0);return this}u32(e){return this.#e.push(e>>>24,e>>>
16,e>>>8,e),this}u64(e=0n){let t=BigInt(e);return this.u32(Number(BigInt.asUintN(32,t>>32n))).u32(Number(BigInt.asUintN(
32,t)))}text(e=""){let t=te(e);return this.u32(t.length).raw(t)}async hash(e){return Te((await oi(new Uint8Array(this.#e))).
subarray(0,e))}},Ai=s=>new Ci(`tidemark timeline 1
`).raw(te(s)).hash(16),Ei=s=>new Ci("").raw(te(s)).hash(18);async function mt(s){if(s.revision)return s.revision.original_content_hash??
"";if(s.withheld)return s.withheld.content_hash??"";let e=Object.entries(s.attributes??{}).sort(([i],[r])=>W(i,r)),t=new Ci(
`tidemark content 1
`).text(s.sender).text(s.type).u32(e.length);for(let[i,r]of e)t.text(i).text(r);return s.client_time?t.raw([1]).u64(dt(s.
client_time)):t.raw([0]),t.raw(await oi(Zi(s.payload))).hash(32)}async function Vu(s,e){let{source:t,revises:i}=e;if(!t&&
i?.compacted)return e.digest??"";let r=new Ci(`tidemark ${t?"reference":i?"revision":"message"} 1
`);return r.fixed(s,16).u64(e.seq_id).u64(e.server_time?dt(e.server_time):1n<<63n).text(e.message_id),t?r.text(t.timeline).
u64(t.seq_id).fixed(t.digest,16):i?r.text(e.sender).u64(i.seq_id).u64(i.revision).fixed(i.content_hash,32):r.fixed(await mt(
e),32).raw([0]),r.hash(16)}async function Qt(s,e){let t=await Vu(s,e).catch(()=>"");return!!t&&t===e.digest}var At=s=>D(s.expires_at),Li=(s,e)=>s&&e?Math.min(s,e):s||e||void 0,ve=s=>!!s?.revision?.expired;async function Ir(s){let{
revision:e="0",seq_id:t="0"}=s.revision??{};return{...Z(s,{}),revision:{revision:e,seq_id:t,redacted:!0,expired:!0,original_content_hash:await mt(
s)}}}var Ii=s=>ve(s)&&!s.revision.time,vs=(s,{expires_at:e,thread_seq_id:t})=>({...s,...e&&{expires_at:e},...m(t)>0&&{thread_seq_id:t}});var zu=160,Ku=1024,Zo=(s,e)=>Math.floor(s[e].first/Ku),Ad=(s,e)=>rr(s,Zo(e.intervals,0))+e.list,Xo=s=>[rr(s,0),rr(s,Number.
MAX_SAFE_INTEGER)],Ju=(s,e=[])=>s.length===e.length&&s.every((t,i)=>t.first===e[i].first&&t.last===e[i].last);function Ed(s,e){
s.intervals=e("stored",s.intervals),s.unsummed&&=e("unsummed",s.unsummed),s.selections&&=s.selections.map(t=>t.tag?t:{...t,
gaps:e(t.withoutReplies?"main":"gaps",t.gaps)})}var qr=class{#e=new Map;async read(e,t){let i=await ne(e,...Xo(t.id));this.#e.
set(t.id,new Map(i.map(r=>[Ad(t.id,r),r]))),Ed(t,(r,n)=>i.flatMap(o=>o.list===r?o.intervals:[]).concat(n)),delete t.shelved}write(e,t){
let i={...t,newest:void 0},r=new Map;Ed(i,(o,a)=>{let d=0;for(let l=1;l<a.length&&a.length>zu;l++){if(Zo(a,l)===Zo(a,d))
continue;let c={list:o,intervals:a.slice(d,l)};r.set(Ad(t.id,c),c),d=l}return a.slice(d)});let n=this.#e.get(t.id);for(let o of n?.
keys()??[])r.has(o)||e.deletes.push([o,o]);if(this.#e.delete(t.id),r.size===0)return i;n||e.deletes.push(Xo(t.id));for(let[
o,a]of r)Ju(a.intervals,n?.get(o)?.intervals)||e.puts.set(o,JSON.stringify(a));return this.#e.set(t.id,r),{...i,shelved:!0}}forget(e,t){
this.#e.delete(t)&&e.deletes.push(Xo(t))}};var Et={refused:!1,unfollowable:!1,unackable:!1,unsettable:!1,resubscribed:!1},ws={...Et,subscribed:!1,probed:!1,unaccounted:!1,
movedBack:!1,lowers:!1,heard:!1,withoutReactions:!1,unwatched:!1,getsCounts:!1,allowance:void 0};function qi(s){let e=new Map(
s.map(t=>[t.id,{t,turn:t.turn}]));return(t="")=>e.has(t)&&e.get(t).turn===e.get(t).t.turn}var ji="broadcast",ft=-1/0;function Fi(s,e){
return Object.assign(Me(s.id),s,{saved:e,wanted:[],uncounted:!1,overtaken:!1,unseen:!1,previewed:0,turn:0,returned:!1,...ws,
expiryDue:0,copiesFrom:0,withheld:{last:0,millis:0},views:gs(),brought:0,untold:[]})}var A=s=>s.doubt!==x.NoDoubt||s.fromNow||
!!s.joinedMillis;function se(s){s.doubt||=x.Suspected}function it(s,{first:e,last:t}){s.wanted=O(s.wanted,f(Math.max(e,j(
s)),Math.min(t,s.complete)))}function Lt(s){return s.wanted.length>0&&(s.wanted=s.intervals.reduce(_,s.wanted)),s.wanted}
var Ui=s=>s.intervals.length>0||!!s.newest;function Ge(s,e){e>s.complete&&(s.unreached=Math.max(s.unreached??0,e))}function It(s){
s.newest=void 0,s.unseen=!0,s.stale=!0}var pt=(s,e=0)=>ge(s)?e+ge(s):void 0;function jr(s){s.markedUnread&&(s.unsent=zt(
s.unsent,{markedUnread:!1}))}var $e=s=>!s.unackable&&(s.read>s.readAcked||!!s.unsentRead||!!s.rewound||!!s.cleared);function Fr(s){
!s.mainOnly&&s.read>s.readAcked&&(s.unsentRead=s.read),s.mainOnly=!0}function Ur(s,e,t){s.threads&&={...s.threads,latest:s.
threads.latest.map(i=>i.root===e&&t>(i.read??0)?{...i,read:t}:i)}}var Yt=s=>s.intervals.at(-1)?.last??0,De=s=>Math.max(s.
complete,Yt(s));function ea(s,e){s.quietReactions&&(s.quietRun=s.quietRun?.last===e.first-1?f(s.quietRun.first,e.last):e)}
var ta=({quietRun:s},e,t)=>!!s&&e<t&&s.first<=e+1&&t<=s.last;var Id=Me(""),qd=Object.keys(Id),Ld=[...qd,...rd],ia=256,Xt=(s=[],e)=>s.filter(t=>t!==e),Zt=(s,e)=>[...Xt(s,e),e].slice(
-ia),Br=256,sa=128,Qu=1e4,Nr=class{constructor(e,t,i){this.config=e;this.store=t;this.account=i;this.stats={pulls:0,differences:0,
strangers:0};this.timelines=new Map;this.pending=new Set;this.changedSinceList=new Set;this.blocked=new Set;this.hasDialog=
new Map;this.unknownSources=new Set;this.unreviewed=[];this.shelves=new qr;this.setBack=0;this.now=0;this.touched=new Set;
this.#e=new Map;this.settings="settings/"+e.user,this.inbox="inbox/"+e.user,this.deviceInbox=`${this.inbox}/${e.device}`}#e;async load(){
let e=new Map((await ne(this.store,"p","q")).map(t=>[t.timeline,t]));for(let t of await ne(this.store,"t","u")){if(qd.some(
i=>typeof t[i]!=typeof Id[i]))throw Pt("a timeline lacks a field");t.shelved&&await this.shelves.read(this.store,t),e.has(
t.id)&&(t.newest=e.get(t.id)),this.timelines.set(t.id,Fi(t,t))}this.unreviewed=[...this.timelines.values()].filter(t=>this.
lacksMark(t))}isFeed(e){return e===this.inbox||!this.config.withoutPushes&&(e===ji||e===this.deviceInbox)}#t(e){return e.
startsWith(this.config.conversations||"conv/")}isConversation(e){if(this.#t(e)||this.hasDialog.get(e))return!0;let t=this.
timelines.get(e);return!!t&&!!(t.conversation||t.dialog?.exists||t.listed||t.role||t.left)&&this.mayHaveDialog(e)}lacksMark(e){
return!e.conversation&&!this.#t(e.id)&&this.isConversation(e.id)}withContent(){return[...this.timelines.values()].filter(
e=>Ui(e)&&this.isConversation(e.id))}mayHaveDialog(e){return Xs(e)&&!this.isFeed(e)}isSynced(e){return!!this.account.token&&
!!e.dialog?.exists}get reader(){return this.account.reader}hiddenReader(){return this.config.user+"#tidemark.hidden"}acknowledges(e){
return e!==ji||!!this.config.withoutPushes}change(e=""){let t=this.timelines.get(e);if(t)return this.touched.add(t),this.
changedSinceList.add(e),t}async create(e,t){let i=Fi(Me(e,t));return i.stale=e!==this.inbox,i.unseen=!0,t===0&&(i.digest=
await Ai(e)),this.timelines.set(e,i),this.touched.add(i),this.changedSinceList.add(e),i}begin(e){this.now=e,this.out={frames:[],
events:[],changed:[]},this.batch={deletes:[],puts:new Map}}save(e){let{saved:t}=e,i=Ld.filter(n=>e[n]!==t?.[n]);if(i.length===
0)return;let r=Ld.filter(n=>e[n]!==void 0);e.saved=Object.fromEntries(r.map(n=>[n,e[n]])),!i.reverse().every(n=>JSON.stringify(
e[n])===JSON.stringify(t?.[n]))&&this.batch.puts.set(sr(e.id),JSON.stringify(this.shelves.write(this.batch,e.saved)))}writtenIn(e){
return[...this.#e.get(e.id)?.values()??[]]}async commit(){for(let[e,t]of this.#e)for(let[i,r]of t)this.batch.puts.set(et(
e,i),JSON.stringify(r));return this.touched.clear(),this.#e.clear(),this.batch.puts.size+this.batch.deletes.length>0&&await this.
store.commit(this.batch),this.out}storeAccount(){this.batch.puts.set(Be,JSON.stringify(this.account))}deleteKey(e){this.
batch.puts.delete(e),this.batch.deletes.push([e,e])}emit(e){this.out.events.push(e)}wakeAt(e){this.out.wake=Math.min(e,this.
out.wake??e)}isDue(e){return this.now<e&&this.wakeAt(e),this.now>=e}async read(e,t){let i=this.#e.get(e.id),r=[],n;for(let o of Pe(
e.intervals,t))for(let a=o.first;a<=o.last;a++){let d=i?.get(a)??(n??=await this.#i(e.id,a,t.last)).get(a);if(!d)throw Pt(
`message ${a} of ${e.id} is missing`);r.push(d)}return r}async#i(e,t,i){let r=await ne(this.store,et(e,t),et(e,i));return new Map(
r.map(n=>[u(n),n]))}async get(e,t){return w(e.intervals,t)&&(await this.read(e,f(t,t)))[0]}async shown(e,t){return await this.
get(e,t)??(u(e.newest)===t?e.newest:void 0)}async put(e,t){if(this.#o(e,t))return;t=await this.lapsed(ki(t)),this.noteTimer(
e,t);let i=u(t);this.#e.has(e.id)||this.#e.set(e.id,new Map);let r=this.#s(t)?Z(t,{}):t;this.#e.get(e.id).set(i,r),this.#r(
e,r),r===t&&this.#n(t),w(e.views.void,i)&&(e.views.void=_(e.views.void,R(i))),e.intervals=O(e.intervals,f(i,i))}#s(e){return xi(
e)||this.refersToConversation(e)}isTimed(e){return!!e?.expires_at&&!ve(e)&&!this.#s(e)}hasRunOut(e){return this.isTimed(
e)&&(!!e.withheld||this.hasPassed(At(e)))}async lapsed(e){return this.hasRunOut(e)?Ir(e):e}noteTimer(e,t){let[i,r]=[u(t),
At(t)],{blanks:n=[],timers:o=[]}=e;if(r&&i<e.complete&&!w(e.intervals,i)&&!t.revises&&!this.isFeed(e.id)&&(e.unsummed=O(
e.unsummed??[],R(i))),Ii(t)){e.blanks=O(n,R(i)),e.blankMillis=Math.max(e.blankMillis??0,r);return}w(n,i)&&(e.blanks=_(n,
R(i)));let a=i-(i-1)%sa;!this.isTimed(t)||o.some(d=>d.first===a&&d.dueMillis<=r)||(e.timers=[...o.filter(d=>d.first!==a),
{first:a,dueMillis:r}])}clusterMillis(e=this.now){return e-this.setBack+(this.account.offsetMillis??0)}#n(e){let t=this.
timelines.get(e.source?.timeline??"");!t||e.source?.gone||(t.copiesFrom=Math.min(t.copiesFrom,u(e)),ge(t)&&this.change(t.
id))}mayPreview(e,t){return be(t)&&!ve(t)&&!ut(e,t)&&!this.isFeed(e.id)}#r(e,t){let[i,r]=[u(t),u(e.newest)];e.hiddenAt&&
i>=Math.max(r,e.hiddenAt)&&i>(e.hiddenTo??0)&&be(t)&&(!I(t)||this.account.terms&&!e.threads)&&(e.revived=e.hiddenAt),!(i<
r||i>r&&!this.mayPreview(e,t))&&(i===r&&m(t.revision?.revision)<m(e.newest?.revision?.revision)||(r>0||i===e.complete)&&
(e.newest=t))}refersToConversation(e){return!!e.source&&this.isConversation(e.source.timeline??"")}dropSummaries(e,t){let[
i,r]=[St(e.id,t.first),St(e.id,t.last)];for(let n of this.batch.puts.keys())i<=n&&n<=r&&this.batch.puts.delete(n);this.batch.
deletes.push([i,r]),e.views.fresh.summaries=_(e.views.fresh.summaries,t)}drop(e,t){if(Pe(e.intervals,t).length===0)return;
e.intervals=_(e.intervals,t),e.blanks&&=_(e.blanks,t),e.unsummed&&=_(e.unsummed,t),e.views.void=_(e.views.void,t),this.dropSummaries(
e,t),this.batch.deletes.push([et(e.id,t.first),et(e.id,t.last)]);let i=this.#e.get(e.id);i?.forEach((r,n)=>w(e.intervals,
n)||i.delete(n))}isWithheld(e){return!!e.withheld&&!e.expires_at&&!this.refersToConversation(e)}#o(e,t){if(!t.withheld||
this.refersToConversation(t))return!1;let i=e.withheld;if(e.wanted=_(e.wanted,f(u(t),u(t))),i.until=this.clusterMillis()+
Qu,!this.isWithheld(t))return!1;if(t.source)return!0;let r=u(t.revises??t);return r>i.last&&Object.assign(i,{last:r,millis:D(
t.server_time)}),!t.revises}async*walk(e,t){let i=1;for(let r of e.intervals)for(let n=Math.max(t,r.first);n<=r.last;n+=
i,i=Math.min(2*i,Br))yield*await this.read(e,f(n,Math.min(r.last,n+i-1)))}storePreview(e){u(e.newest)<e.floor&&(e.newest=
void 0),e.newest!==e.saved?.newest&&(e.newest?this.batch.puts.set(as(e.id),JSON.stringify(e.newest)):this.deleteKey(as(e.
id)))}async fitsBetween(e,t,i){let r=await this.get(e,u(t)-1),n=await this.get(e,u(t)+1);return r&&(i=r.digest),(!i||await Qt(
i,t))&&(!n||Qt(t.digest??"",n))}damaged(e,t){this.stats.differences++,this.emit({kind:"damaged",timeline:e.id,to:t}),se(
e)}known(e){let t=this.change(e);return!t&&e!==ji&&this.stats.strangers++,t}isParticipation(e){return e.type==="tidemark\
.participation"&&e.timeline===this.inbox&&!e.source&&!e.sender}isMessage(e){return!e.revises&&!this.isParticipation(e)}hasPassed(e=1/0){
return e<=this.clusterMillis()}mutedBy({kind:e="append",timeline:t,type:i}){if(!(e!=="append"||t!==this.settings||!i?.startsWith(
"mute/")))return this.timelines.get(i.slice(5))}setToken(e){this.account.token!==e&&(this.account.token=e,this.storeAccount())}reachInbox(e){
this.account.inboxReached=e,this.storeAccount()}setQuit(e,t){!t&&!this.account.quit?.includes(e)||(this.account.quit=(t?
Zt:Xt)(this.account.quit,e),this.storeAccount())}endRefusals(){let e=Object.keys(Et);for(let t of this.timelines.values())
e.some(i=>t[i])&&Object.assign(this.change(t.id),Et),t.audience?.tooMany&&(this.change(t.id).audience={...t.audience,tooMany:void 0})}};var jd=s=>Se(s)||!!s.adrift&&s.reason===V,Wr=class{constructor(e,t,i,r){this.ledger=e;this.link=t;this.blocks=i;this.outbox=
r;this.unsure=!1;this.#e=0;this.#t=""}#e;#t;load(){let{account:e,timelines:t}=this.ledger,i=this.blocks.hasFound()||this.
outbox.operations.some(jd);for(let n of t.values())n.found=Ar(n),i||=!!n.found;let r=t.get(this.ledger.inbox);!r||r.fromNow||
r.doubt===x.Restored||(this.unsure=i,this.#e=Math.max(r.complete,e.inboxReached??0),this.#t=e.history)}adopt(){let{account:e,
config:t,reader:i}=this.ledger,r=`${t.user}#${t.device}`;if(i!==r)return this.#i(),this.unsure=!1,e.reader=r,e.former=Zt(
e.former,i),this.ledger.storeAccount(),this.ledger.change("inbox/"+i.replace("#","/"))}ask(){if(!this.unsure||this.link.
busy.has("identify"))return;let e={reader:this.ledger.reader,timelines:[this.ledger.inbox]};this.link.ask("identify",{list_cursors:e},
({list_cursors:t,problem:i})=>{if(!t&&q(i))return this.link.pause(i);this.unsure=!1;let r=m(t?.cursors?.[0]?.delivered_seq_id);
r<=this.#e||ar(t?.history)!==this.#t||(this.#i(),this.ledger.reachInbox(r))})}#i(){for(let e of this.outbox.operations.filter(
t=>this.outbox.found.has(t))){if(e.sender??=this.ledger.reader,e.state==="sent"){this.outbox.storeOperation(e);continue}
e.maybe=!0,this.outbox.end(e,jd(e)?me:e.reason)}this.blocks.dropFound(me);for(let e of[...this.ledger.timelines.values()].
sort((t,i)=>W(t.id,i.id)))e.found&&Lr(this.ledger,e,e.found,me)}};function Ni(s,e){return be(e)&&!e.revision?.redacted&&!e.source?.gone&&C(e.sender)!==s.config.user}function Bi(s,e){return qo(
e,s.config.user)&&!s.blocked.has(C(e.sender))}var Ve={unread:0,unreadMentions:void 0,nextMention:void 0},Hr={unread:0,unreadMentions:0,
latest:[],partial:!1};function we(s,e){s.mainLine?s.mainLine=B(e):Object.assign(s,e)}function Gr(s,e,t,i,r=e.read){u(i)<=
r||!Ni(s,i)||ut(e,i)||(t.unread++,Bi(s,i)&&(t.unreadMentions=(t.unreadMentions??0)+1,t.nextMention||=u(i)))}function Yu(s,e,{
revises:t,attributes:i}){return u(t)>e.read&&(!!e.unreadMentions||qo({attributes:i},s.config.user))}function Fd(s,e,t){let i=u(
t);if(i===e.counted&&e.stale&&(e.uncounted=!0),!(i<=e.counted||s.isFeed(e.id))){if(i!==e.counted+1||t.revises?.redacted||
Yu(s,e,t)){e.uncounted=!0;return}e.mainLine&&={...e.mainLine},Gr(s,e,e.mainLine??e,t),e.counted=i}}async function Ud(s,e,t,i,r){
if(r<=Math.max(e.counted,e.complete))return;e.counted=r;let n=Math.max(e.read+1,j(e)),o=f(Math.min(i,n),Math.max(i,n)-1);
if(!$r(e,o.first,o.last))return;let[a,d]=[{...Ve},n<i?1:-1];for(let y of await s.read(e,o))Gr(s,e,a,y,0);let l=Math.max(
0,t.unread+d*a.unread),c=Math.max(0,(t.unreadMentions??0)+d*(a.unreadMentions??0))||void 0,h=n<i&&a.nextMention||(t.nextMention??
0),p=h<n?(e.mainLine??e).nextMention??0:h;we(e,{unread:l,unreadMentions:c,nextMention:c&&p})}function Nd(s,e,t){if(ut(e,
t))return Xu(s,e,t);if(u(t)>e.counted)return;let[i,r]=[e.mainLine??e,{...Ve}];Gr(s,e,r,t);let n=Math.max(0,i.unread-r.unread),
o=Math.max(0,(i.unreadMentions??0)-(r.unreadMentions??0))||void 0;we(e,{unread:n,unreadMentions:o,nextMention:o&&i.nextMention})}
function Xu(s,e,t){let i=e.threads,r=i.latest.find(({root:a})=>a===I(t));if(!r?.unread||u(t)<r.firstUnread||u(t)>r.last||
!Ni(s,t))return;let n=Math.min(r.unreadMentions,Number(Bi(s,t))),o=a=>({...a,unread:Math.max(0,a.unread-1),unreadMentions:Math.
max(0,a.unreadMentions-n)});e.threads={...o(i),latest:i.latest.map(a=>a===r?o(r):a)},i.nextMention===u(t)&&(e.threads.nextMention=
0)}function $r(s,e,t){for(let i=e;i<=t;){let r=w(s.intervals,i)??Dr(s,i);if(!r)return!1;i=r.last+1}return!0}async function ks(s,e,t){
let i=Math.max(e.read+1,j(e)),r=e.selections&&e.newest&&t===e.complete?Math.min(t,u(e.newest)):t;if(!$r(e,i,r))return[];
let n={...Ve},o=!1;for(let a of await s.read(e,f(i,r))){let d=n.unread;Gr(s,e,n,a),o||=!!s.account.terms&&n.unread>d&&I(
a)>0}return[n,o]}async function Bd(s,e){if(!e.uncounted||s.isFeed(e.id))return;let t=Math.max(e.complete,e.counted),[i,r]=await ks(
s,e,t);i?(e.threads?.unreadMentions&&i.nextMention!==e.mainLine?.nextMention&&(e.threads={...e.threads,nextMention:0},e.
stale=!0),(!r||e.rewound||i.unread<=(e.mainLine??e).unread+t-e.counted)&&we(e,i),e.stale||=!!r,e.counted=t):e.stale=!0,e.
uncounted=!1}var st={awaited:150,crowded:2e3,idle:5e3},Wd=1e3;function Hd(s){let e=2166136261;for(let t=0;t<s.length;t++)e=Math.imul(
e^s.charCodeAt(t),16777619);return(e>>>0)%(2*Wd)-Wd}var Wi=class{constructor(){this.reportAt=1/0;this.unreported=0}};var zr=400,Vr=class s{constructor(e){this.ledger=e;this.up=!1;this.v2=!1;this.answered=!1;this.progress=new Wi;this.fencedBy=
"";this.lastId=0;this.waiting=new Map;this.busy=new Set;this.greeted=!1;this.live=!1;this.hasState=!1;this.ahead=new Map;
this.listed=!1;this.changed=!1;this.compared=!1;this.paged=!1;this.attempting=[];this.hashes=!1;this.unfollowed=[];this.
pausedUntil=ft;this.outboxPausedUntil=ft;this.grants=0;this.acceptsWithheld=!1;this.blocksVersion=void 0;this.#e=0}#e;connect(e){
Object.assign(this,new s(this.ledger)),this.up=!0,this.v2=e,this.reportWithin(st.awaited)}catchesUp(){return this.up&&this.
v2}awaitsSync(){return!this.compared}doubtOutcome(e){Ht(e)&&(this.compared=this.paged=!1,this.resync())}attempt(e,t){e.attempted=
t,this.attempting.push(e.id),this.ledger.save(e)}#t(e){this.doubtOutcome(e);for(let t of this.attempting.splice(0)){let i=this.
ledger.change(t);i&&!Ht(e)&&(i.attempted=void 0)}}async takeAnswer(e){let t=this.waiting.get(m(e.id));this.waiting.delete(
m(e.id)),this.answered||=!!t,await t?.(e)}hasWholeInbox(){let e=this.ledger.timelines.get(this.ledger.inbox);return this.
live&&(e.announced<=e.complete||e.refused)}ask(e,t,i){let{grants:r}=this;this.busy.add(e),this.waiting.set(++this.lastId,
async o=>{this.busy.delete(e),e==="ack read"&&this.#t(o.problem),await i(o),this.grants!==r&&this.ledger.endRefusals()});
let n=this.acceptsWithheld&&(t.sync??t.read)&&{accept_withheld:!0};return this.ledger.out.frames.push({id:String(this.lastId),
...t,...n}),String(this.lastId)}updateDialog(e,t,i){let{turn:r,id:n}=e,o={user:this.ledger.config.user,partial_success:!0,
updates:[{timeline:n,...t}]};this.ask("ack read",{update_dialogs:o},async({update_dialogs:a,problem:d})=>{let l=d?.title??
a?.failed?.[0]?.error?.reason;!a&&q(d)?this.pauseOutbox(d):e.turn===r&&(this.ledger.change(n),l?this.ledger.emit({kind:"\
refused",timeline:n,reason:l}):e.threads&&!e.left&&this.resync(),await i(l))})}fence(){let{account:e,out:{frames:[t]}}=this.
ledger;if(!this.v2||!t||this.fencedBy===e.history)return;this.fencedBy=e.history;let i=dr(e);i&&(t.history=i)}reportWithin(e){
this.progress.reportAt=Math.min(this.progress.reportAt,this.ledger.now+e)}reportAround(e){this.reportWithin(e+this.#e)}spread(){
this.#e=Hd(this.ledger.reader)}wasHeldBack(e){return this.v2&&(e?.title===Rt||e?.title==="HISTORY_CHANGED")}recover(e){this.
greeted&&=e?.title!=="HISTORY_CHANGED",this.pause(e)}pause(e){if(!(e?.title===Rt&&e.retry_after_millis===void 0)){if(e?.
title==="WITHHELD"&&!this.acceptsWithheld){this.acceptsWithheld=!0;return}this.pausedUntil=Math.max(this.pausedUntil,this.
ledger.now+(e?.retry_after_millis||1e3))}}pauseOutbox(e){if(e?.title!=="RATE_LIMITED"&&e?.title!=="CHECK_UNAVAILABLE")return this.
pause(e);let t=this.ledger.now+(e.retry_after_millis||1e3);this.outboxPausedUntil=Math.max(this.outboxPausedUntil,t)}failedFor(e,t){
if(t?.title==="DIVERGED")se(e);else if(t?.title==="HISTORY_CHANGED"||q(t))this.recover(t);else return this.ledger.emit({
kind:"refused",timeline:e.id,reason:t?.title??""}),!0;return!1}relist(){this.ledger.setToken(),this.listed=!1}resync(){this.
changed=!0}setMissed(e){e&&this.relist(),!!this.ledger.account.missed!==e&&(this.ledger.account.missed=e,this.ledger.storeAccount())}setForgotten(e,t){
let i=this.ledger.account.forgotten??[];t!==i.includes(e)&&(t?i.length<ia?this.ledger.account.forgotten=[...i,e]:this.relist():
this.ledger.account.forgotten=i.filter(r=>r!==e),this.ledger.storeAccount())}unfollow(e){e.subscribed&&this.up&&this.unfollowed.
push(e.id),e.subscribed=!1}};var Ce=(s,e)=>!!s.config.maxBehind&&(s.isConversation(e.id)||e.id===s.inbox);function xs(s,e,t){return Ce(s,e)&&!A(e)&&t-
e.complete>s.config.maxBehind}function Gd(s,e){return e.priority===k.Background||e.subscribed||e.probed||s.isFeed(e.id)?
!1:e.complete===0||!!e.joinedMillis||Ce(s,e)}var Zu=100;function $d(s,e){let t=m(e.last_seq_id);return D(e.last_server_time)<s.joinedMillis?t:Math.max(0,t-Zu)}function Kr(s){
let e=String(s??"").replace("PARTICIPANT_ROLE_","").toLowerCase();return e&&e!=="unspecified"?e:void 0}var Ts=(s="")=>/^\d{1,15}$/.
test(s)?m(s):0;function Vd(s,{missed_seq_id:e,recalls:t}={}){Ge(s,Ts(e)),t==="none"&&Ge(s,s.complete+1)}function ra(s,e=""){
let t={...s.attributes,[is]:e};s.attributes=B(t,i=>i===is&&!ge({attributes:t}))}var zd=100,Kd=(s,e=[])=>e.map(t=>({timeline:s,root:m(t.root_seq_id),unread:m(t.unread),unreadMentions:m(t.unread_mentions),
nextMention:m(t.next_mention_seq_id),firstUnread:m(t.first_unread_seq_id),last:m(t.last_seq_id),activityMillis:D(t.active_at)})),
Jr=(s,e)=>s.reduce((t,i)=>t+i[e],0);function na(s,e){if(!e){s.threads=s.mainLine=void 0;return}Fr(s);let t=Kd(s.id,e.latest),
i=m(e.count)>t.length,r=t.at(-1)?.last??0;for(let n of i&&s.threads?.latest||[])!n.read&&n.last<r&&n.firstUnread>m(e.read_seq_id)&&
t.length<zd&&!t.some(({root:a})=>a===n.root)&&t.push(n);s.uncounted||=!s.mainLine,s.mainLine??={unread:0},s.threads={read:m(
e.read_seq_id),unread:m(e.unread),unreadMentions:m(e.unread_mentions),nextMention:0,latest:t,partial:i}}function oa(s,e,t){
Jt(s,i=>i.root!==e),s.unsentFollows=[...s.unsentFollows??[],{root:e,following:t}],Ri(s,{follows:[{root:e,following:t}]})}
var Qr=class{constructor(e,t,i,r){this.ledger=e;this.index=t;this.link=i;this.outbox=r}async settleThreads(e){let{threads:t}=e,
{mainLine:i}=e;if(e.collapsedThreads=!!t||void 0,!t||!i||e.left){e.unreadReplies=e.unreadThreads=void 0;return}let r=Math.
max(Pi(e),j(e)-1),n=[];for(let{read:l=0,...c}of t.latest){if(c.nextMention&&c.nextMention===i.nextMention){let[p]=await ks(
this.ledger,e,e.counted);e.mainLine=i={...i,nextMention:p?.nextMention||c.nextMention}}let h=await this.#e(e,c,Math.max(
r,l,Si(e,ce(c.root))));h?.unread&&Kt(e,c.root)!==!1&&n.push(h)}let o=l=>{let c=r<(t.latest.at(-1)?.last??0)?t[l]-Jr(t.latest,
l):0;return Math.max(0,Jr(n,l)+c)},[a,d]=[o("unread"),o("unreadMentions")];if(e.unreadReplies=a||void 0,e.unread=i.unread+
a,e.unreadMentions=(i.unreadMentions??0)+d||void 0,e.nextMention=i.nextMention,d>0){let l=Math.min(...n.filter(h=>h.unreadMentions).
map(h=>h.nextMention),e.announced),c=d===t.unreadMentions&&t.nextMention;e.nextMention=c||Math.min(l,i.nextMention||l)}JSON.
stringify(n)!==JSON.stringify(e.unreadThreads)&&(e.unreadThreads=n)}async#e(e,t,i){if(i>=t.last)return;let r=f(Math.max(
i+1,t.firstUnread),t.last);if(i<t.firstUnread&&Pe(e.blanks??[],r).length===0)return t;let n={tag:ce(t.root)},o=await this.
index.readBack(e,n,r,1/0,1/0);if(o.next>=r.first)return t;let a=o.messages.filter(l=>Ni(this.ledger,l)),d=a.filter(l=>Bi(
this.ledger,l));return{...t,unread:a.length,firstUnread:u(a[0]),unreadMentions:d.length,nextMention:u(d[0])}}listThreads(e){
let{turn:t}=e,i={user:this.ledger.config.user,timeline:e.id,page_size:zd};this.link.ask("count",{list_threads:i},({list_threads:r,
problem:n})=>{if(!r&&q(n))return this.link.pause(n);if(e.turn!==t||!e.threads)return;let o={...e.threads,partial:!1};r&&
(o.latest=Kd(e.id,r.threads)),r&&!r.next_page_token&&(o.unread=Jr(o.latest,"unread"),o.unreadMentions=Jr(o.latest,"unrea\
dMentions"),e.stale||=o.unread!==e.threads.unread||o.unreadMentions!==e.threads.unreadMentions),this.ledger.change(e.id).
threads=o})}maySendFollows(e){return!e.unsettable&&!this.link.awaitsSync()&&!this.outbox.operations.some(t=>t.timeline===
e.id&&(Se(t)||t.state==="sending")&&Kt(e,I(t))===!1)}sendFollows(e){let t=e.unsentFollows.slice(0,es),i=r=>t.filter(n=>n.
following===r).map(n=>String(n.root));this.link.attempt(e,{follows:t}),this.link.updateDialog(e,{follow_threads:i(!0),leave_threads:i(
!1)},async r=>{if(r==="PERMISSION_DENIED"){e.unsettable=!0;return}for(let{root:n,following:o}of r?[]:t)o||Ur(e,n,e.announced),
await this.index.changeSummary(e,n,a=>a.following=o);Jt(e,n=>!t.some(({root:o,following:a})=>o===n.root&&a===n.following)),
Ct(e)})}};var _s=class{constructor(){this.#e=new Map;this.shown=new Set;this.#t=new Set}#e;#t;begin({timelines:e,changedSinceList:t}){
for(let i of this.#e.size>0?t:e.keys()){let r=e.get(i);this.#e.delete(i),r&&(this.#e.set(i,r.announced),this.#t.add(i),r.
overtaken=!1)}this.shown.clear(),t.clear()}show(e){if(!this.shown.has(e))return this.shown.add(e),this.#e.get(e)}end({changedSinceList:e},t){
let i=t?this.#e.keys():new Set([...this.#t,...e]);return this.#t.clear(),[...i].filter(r=>this.#e.has(r)&&!this.shown.has(
r)).sort(W)}};var Jd=64,Xr={with_previews:!0,max_bytes:262144},Qd=(s,e)=>JSON.stringify(s)===JSON.stringify(e),eh=s=>s.left&&s.doubt===
x.Restored&&!s.leftAt,Yr=class{constructor(e,t,i,r,n,o,a){this.ledger=e;this.link=t;this.outbox=i;this.restore=r;this.resets=
n;this.stream=o;this.marks=a;this.pageToken="";this.roll=new _s;this.#e=Jd}#e;reset(){this.pageToken="",this.roll=new _s,
this.#e=Jd}async#t(e,t,i=0){let r=m(t.last_seq_id),n=Math.max(m(t.first_seq_id),m(t.floor_seq_id));if(e.left)return;if(e.
probed=!0,r<i&&se(e),this.ledger.account.missed&&Ui(e)&&!this.ledger.isFeed(e.id)&&Ge(e,r),e.joinedMillis&&this.link.hasWholeInbox()&&
await this.stream.placeJoined(e,$d(e,t)),e.fromNow&&this.ledger.withContent().length===0&&(e.beforeContent=r),A(e)){e.doubt===
x.Suspected&&r>=i&&!e.joinedMillis&&!this.ledger.isFeed(e.id)&&(e.stale=!0,e.nextFloor=n,await this.#i(e,t,n));return}if(this.
ledger.isFeed(e.id)){await this.stream.raiseFloor(e,m(t.first_seq_id)),(xs(this.ledger,e,r)||this.link.live)&&(e.announced=
Math.max(e.announced,r));return}e.announced=Math.max(e.announced,r);let o=xs(this.ledger,e,r)&&!this.link.catchesUp();if((e.
activityMillis===0||o)&&(e.activityMillis=D(t.last_server_time)),await this.#r(e,t),e.left)return;let a=m(t.read_seq_id);
!e.overtaken&&e.readAcked>=e.read&&a<e.read&&(e.read=e.readAcked=a,e.movedBack=!0),!e.overtaken&&e.role&&!e.cleared&&n>0&&
(e.floor=Math.min(e.floor,n));let d=a<e.read||!!e.rewound||!!e.cleared;e.stale=e.overtaken||r<e.complete||d&&!e.unackable,
e.stale||=e.unseen&&this.#e>0,await this.#i(e,t,n)}async#i(e,t,i){let r=m(t.last_seq_id),n=m(t.read_seq_id);await this.marks.
takeMarks(e,n,A(e)?0:i);let o=Math.max(0,m(t.unread)-(e.threads?.unread??0)),a=Math.max(0,m(t.unread_mentions)-(e.threads?.
unreadMentions??0))||void 0,d=m(t.next_mention_seq_id);if(e.stale)return Ud(this.ledger,e,{unread:o,unreadMentions:a,nextMention:d},
Math.max(n+1,i),r);let[l,c]=await ks(this.ledger,e,r);e.threads&&={...e.threads,nextMention:d};let h=l&&!(c&&l.unread>=o);
h&&(e.threads||j(e)>e.floor||e.blanks?.length)?we(e,l):(we(e,{unread:o,unreadMentions:a,nextMention:a&&d}),h&&l.unread!==
o&&!e.unackable&&se(e)),e.counted=r,e.uncounted=!1}beginList(){this.link.listed=!0,this.pageToken="",this.link.ahead.clear(),
this.roll.begin(this.ledger)}async takeListed(e){let t=e.timeline??"",i=this.roll.show(t),r=this.ledger.change(t);if(!(!r&&
i!==void 0)){if(r??=await this.ledger.create(t,m(e.last_seq_id)),r.left){if(r.overtaken)return;r.returned||=!r.leftAt,this.
resets.readmit(r),r.overtaken=!1}this.ledger.account.missed&&Object.assign(r,Et),r.listed=!0,na(r,e.threads),Ct(r),await this.#t(
r,e,i)}}takeUnlisted(e,t){if((eh(e)||this.ledger.account.missed&&(e.left||e.role||this.ledger.isConversation(e.id)))&&Ge(
e,e.complete+1),e.left||this.ledger.isFeed(e.id)){e.listed=!1;return}if(e.stale=!0,e.role&&e.overtaken)return this.link.
relist();e.listed=!1,e.threads&&={...e.threads,...Hr},e.role||na(e);let i=this.ledger.account.missed||e.doubt===x.Restored;
i||=t&&e.refused&&this.outbox.awaitsEcho(e),i||=t&&e.doubt!==x.NoDoubt,(e.role&&(t||i)||i&&this.ledger.isConversation(e.
id)&&e.announced>0)&&(e.unaccounted=!0,e.unseen=!0,e.refused=!1)}async endList(){this.link.listed&&(await this.restore.leaveAgain(),
this.link.setMissed(!1),!this.ledger.account.listed&&(this.ledger.account.listed=!0,this.ledger.storeAccount()))}#s(e,t){
if(!e.with_previews||t?.title!=="INVALID_ARGUMENT")return this.link.pause(t);this.#e=Math.floor(((e.timelines?.length??0)+
2)/4)}askCursors(e){let t=e.slice(0,zr),i=this.link.greeted&&this.#e>0,r=i&&t[0].unseen;i&&(t=t.filter(d=>d.unseen===r)),
r&&(t=t.slice(0,this.#e));let n=th(t),o=qi(t),a={reader:this.ledger.config.user,timelines:[...n.keys()],...r&&Xr};this.link.
ask("count",{list_cursors:a},async({list_cursors:d,problem:l})=>{if(!d)return this.#s(a,l);this.resets.takeHistory(d.history),
this.link.greeted=!0;for(let c of d.cursors??[])o(c.timeline)&&await this.#t(this.ledger.change(c.timeline),c,n.get(c.timeline));
for(let{timeline:c}of d.failed??[])o(c)&&await this.#n(this.ledger.change(c),n.get(c))})}async#n(e,t){e.probed=!0,await this.
stream.placeJoined(e,0),t>0||e.unaccounted?se(e):e.stale=!1}async#r(e,t){if(!t.preview)return;let i=t.preview.newest?ki(
t.preview.newest):void 0,r=Object.keys(t.preview.attributes??{}).length>0?t.preview.attributes:void 0;Qd(e.attributes,r)||
(e.attributes=r),e.timerSeconds=ci(e),e.unseen=e.overtaken||m(t.last_seq_id)<e.complete||!!this.stream.holes.recallOf(e,
i),!e.unseen&&(e.previewed=m(t.last_seq_id),e.activityMillis=Math.max(e.activityMillis,D(i?.server_time)),Qd(e.newest,i)||
(e.newest=i),this.link.hasState&&await this.stream.takeRole(e,t))}};function th(s){for(let e of s)e.overtaken=!1;return new Map(
s.map(e=>[e.id,e.announced]))}function Yd(s,e,t){if(!s?.dialog?.exists)return!1;let{rewound:i,read:r}=s,n=!1;if(e.settingsVersion>(s.dialog.settingsVersion??
0)){let{unreadFrom:o,...a}=s.attempted??{};n=Er(s,ih(s.dialog,e,a),e),s.attempted=B({unreadFrom:o}),s.read>s.readAcked&&
!s.freshRead&&Er(s,{settings:{markedUnread:!1}})}return e.rewinds>(s.dialog.rewinds??0)&&sh(s,t),n||!!i&&s.read>r}function ih(s,e,t){
let{settings:i={}}=t,r=c=>(s[c]||0)!==(e[c]||0),n=c=>s.attributes?.[c]===e.attributes?.[c],o=Object.keys({...s.attributes,
...e.attributes}).filter(c=>!n(c)),a={...i,attributes:B(i.attributes,n)},d=o.map(c=>i.attributes?.[c]);["muted","mutedUn\
tilMillis","notificationLevel"].some(r)?(e.muted||!s.mutedUntilMillis)&&d.push(i.muted):Object.assign(a,Ti);for(let c of[
"pinned","markedUnread"])r(c)?(c==="pinned"||e.markedUnread)&&d.push(i[c]):a[c]=void 0;let l=d.filter(c=>c===void 0).length;
return e.settingsVersion>=(s.settingsVersion??0)+l+2?t:{settings:a}}function sh(s,e){let{unreadFrom:t=0,...i}=s.attempted??
{};(s.rewound?t===0:s.freshRead)||((!s.rewound||s.read<t)&&(s.read=e,s.unsentRead=void 0),s.readAcked=Math.min(e,s.read),
s.rewound=void 0,s.attempted=B(i),s.uncounted=!0)}function Xd(s,e){let{account:t}=s;for(let i of s.timelines.values())i.listed&&!i.dialog?.exists&&e.relist(),!(t.terms||i.
intervals.length===0||i.timerSeconds!==void 0||s.isFeed(i.id))&&(s.change(i.id).termless=i.complete,i.unsummed=i.intervals,
i.views.void=[]);t.mentions&&t.terms||(t.mentions=t.terms=!0,s.storeAccount(),e.relist())}var rh=200,nh=32768,Zd=64,oh=24*36e5,Zr=class{constructor(e,t,i,r,n,o){this.ledger=e;this.link=t;this.blocks=i;this.outbox=
r;this.resets=n;this.cursors=o}#e={};get synced(){return!!this.#e.synced}isCurrent(){let{greeted:e,listed:t,busy:i,changed:r}=this.
link;return e&&t&&!this.cursors.pageToken&&!i.has("count")&&!r}beginListing(){this.cursors.reset(),Xd(this.ledger,this.link);
for(let r of this.ledger.timelines.values())r.unseen||=r.stale;this.ledger.account.forgotten?.length&&this.link.relist();
let{token:e,inboxMillis:t=0}=this.ledger.account,i=!e||Math.abs(this.ledger.now-t)>=oh;this.#e={probes:i,inboxAsked:i,inboxFrom:this.#t.
complete},this.link.hasState=this.#t.fromNow||this.#t.doubt===x.Restored}get#t(){return this.ledger.timelines.get(this.ledger.
inbox)}greet(){if(!this.link.hasState)return this.#s(nh);this.link.greeted=!1,this.#e.inboxAsked=!0,this.cursors.askCursors(
[this.#t])}prepare(){if(!this.link.busy.has("count")){if(!this.link.hasState)return this.#s(Xr.max_bytes);!this.#e.probes||
this.#t.probed||(this.#t.unseen=!1,this.cursors.askCursors([this.#t]))}}holdsInbox(e){return e===this.#t&&Ce(this.ledger,
e)&&(!this.link.hasState||!!this.#e.probes&&!e.probed)}#i(e){return e>Math.min(Zd,this.ledger.config.maxBehind||Zd)}mayBeFlooded(){
let{inboxFrom:e=0}=this.#e;return this.link.live||this.#t.probed?!1:Ce(this.ledger,this.#t)&&this.#i(this.#t.complete-e)}list(){
let{inboxAsked:e,syncAt:t=0}=this.#e,i=this.link.listed&&!this.cursors.pageToken;i&&!this.link.changed||!this.link.hasWholeInbox()||
(!this.ledger.account.token&&!e?this.greet():i&&this.ledger.now<t?this.ledger.wakeAt(t):this.#s(Xr.max_bytes))}#s(e){let t=!this.
link.listed||!this.cursors.pageToken;t&&(this.cursors.beginList(),this.link.changed=!1,this.#e.syncAt=this.ledger.now+rh);
let i={user:this.ledger.config.user,sync_token:this.cursors.pageToken||this.ledger.account.token,with_previews:!0,max_bytes:e};
this.link.ask("count",{sync_dialogs:i},({sync_dialogs:r,problem:n})=>r?this.#n(r,t):(this.link.listed&&=!t,q(n)||this.link.
relist(),this.link.pause(n)))}async#n(e,t){if(this.resets.takeHistory(e.history),this.link.hasState||=this.#t.doubt===x.
Restored,this.link.blocksVersion=m(e.blocks_version),e.from_start&&this.ledger.account.token&&(this.ledger.setToken(),this.
ledger.endRefusals()),!this.link.listed||this.link.greeted||!this.blocks.isOutdated())return this.#r(e,t);this.blocks.list(
"count",()=>(this.link.listed&&=!this.blocks.isOutdated(),this.#r(e,t)))}async#r(e,t){let i=!this.link.hasState||!this.#e.
inboxAsked;if(this.link.listed){if(e.from_start&&(!t||i&&this.link.hasState))return this.link.relist();this.#e.repeats||=
e.from_start&&i,e.from_start&&!i&&(this.ledger.account.forgotten=void 0,this.ledger.storeAccount()),this.link.greeted=!0;
for(let r of e.removed??[])this.#o(r,i);for(let r of e.dialogs??[]){let n=this.ledger.timelines.get(r.timeline),o=i&&(!n||
n.left||!!n.joinedMillis&&!this.link.hasState);this.#e.repeats||=o||i&&n.role!==Kr(r.role),o?this.link.ahead.set(r.timeline,
r):await this.#d(r)}e.has_more?this.cursors.pageToken=e.sync_token??"":this.link.listed&&await this.#a(e.sync_token)}}#o(e,t){
this.link.setForgotten(e,!1);let i=this.ledger.change(e);i&&(i.dialog=void 0),t&&(!this.link.hasState||i&&!i.left)?(this.
link.ahead.set(e,void 0),this.#e.repeats=!0):i&&this.cursors.takeUnlisted(i,!0)}async#a(e){if(!this.link.hasState){let t=0;
for(let i of this.ledger.timelines.values()){t+=i.announced-i.complete;let r=i.dialog?.exists&&!this.cursors.roll.shown.
has(i.id)&&!this.link.ahead.get(i.id);!this.ledger.account.token&&r&&this.#o(i.id,!0)}this.#e.probes||=Ce(this.ledger,this.#t)&&
this.#i(t),this.link.hasState=!0}if(this.link.paged=!0,!this.#e.repeats)return this.#l(e);this.#e.repeats=this.link.listed=
this.#t.probed=!1,this.#e.probes=this.#e.inboxAsked=!0}async review(){for(let e of[...this.ledger.touched].sort((t,i)=>W(
t.id,i.id))){if(!this.link.ahead.has(e.id)||!this.ledger.timelines.has(e.id)||e.left)continue;let t=this.link.ahead.get(
e.id);t?(e.overtaken=!0,!e.joinedMillis&&!A(e)&&m(t.last_seq_id)>Math.max(e.counted,e.complete)&&we(e,Ve),await this.#d(
t),e.joinedMillis||this.link.ahead.delete(e.id)):(e.listed=e.uncounted=!1,e.counted=Math.max(e.counted,e.complete),we(e,
Ve))}}async#d(e){let t=ah(e);this.outbox.takeJoin(e.timeline,D(e.joined_at)),this.link.awaitsSync()&&Yd(this.ledger.change(
e.timeline),t,m(e.read_seq_id))&&this.ledger.emit({kind:"refused",timeline:e.timeline,reason:Oe}),await this.cursors.takeListed(
{...e,last_server_time:e.active_at,preview:{...e.preview,role:e.role}});let i=this.ledger.change(e.timeline);this.link.setForgotten(
e.timeline??"",!i),i&&(i.movedBack||=(t.rewinds??0)>(i.dialog?.rewinds??0),i.dialog=t,i.channel=e.channel||void 0,i.quietReactions=
e.quiet_reactions||void 0,i.reactionKeys=e.reaction_limits?.keys?.length?e.reaction_limits.keys:void 0,i.reactionsPerUser=
e.reaction_limits?.per_user||void 0,!i.hiding&&i.doubt!==x.Restored&&(i.hiddenAt=i.dialog.hiddenBefore||void 0,m(e.last_seq_id)>=
i.complete&&(i.revived=void 0)),e.hidden&&(i.hiddenTo=m(e.last_seq_id)),!e.hidden&&i.dialog.hiddenBefore>(i.revived??0)&&
(i.revived=i.dialog.hiddenBefore),(m(e.last_seq_id)>=i.complete||i.doubt===x.Restored)&&(i.activityMillis=D(e.active_at)),
A(i)?i.stale=i.unseen=!0:this.link.v2&&!i.left&&i.complete===m(e.last_seq_id)&&(i.digest||=dh(e)))}async#l(e){let{synced:t,
inboxAsked:i}=this.#e;for(let r of this.cursors.roll.end(this.ledger,!this.ledger.account.token||!t)){let n=this.ledger.
timelines.get(r);if(!n)continue;let o=r===this.ledger.settings&&n.priority>k.Background;if(this.ledger.isSynced(n)&&n.left&&
!n.overtaken?this.resets.readmit(this.ledger.change(r)):this.ledger.isSynced(n)||o&&!n.stale&&!i?n.probed=!0:(!this.ledger.
account.token||!t)&&(this.ledger.change(r).dialog=void 0,this.cursors.takeUnlisted(n,!t)),!this.link.listed)return}i&&(this.
ledger.account.inboxMillis=this.ledger.now,this.ledger.storeAccount()),this.cursors.pageToken="",this.#e.synced=!0,this.#e.
inboxAsked=!1,this.link.compared=!0,await this.cursors.endList(),this.ledger.setToken(e)}takeDialogsChanged({access:e}){
this.link.resync(),e&&(this.link.grants++,this.ledger.endRefusals())}mayList(){return this.ledger.account.restored?this.
link.hasWholeInbox()&&(this.#t.doubt===x.NoDoubt||this.#t.refused):!0}};function ah(s){return B({exists:!0,muted:s.muted,
mutedUntilMillis:D(s.muted_until),pinned:s.pinned,markedUnread:s.marked_unread,attributes:s.attributes,hiddenBefore:m(s.
hidden_before_seq_id),timed:!!s.muted_until||void 0,direct:s.direct||void 0,notificationLevel:s.notification_level&&li.find(
e=>fs[e]===s.notification_level),joinedMillis:D(s.joined_at),settingsVersion:m(s.settings_version),rewinds:m(s.rewinds)})}
function dh({digest:s,preview:e,last_seq_id:t}){return s||u(e?.newest)===m(t)&&e?.newest?.digest||""}var lh=500,ch=6e4,en=class{constructor(e,t,i){this.ledger=e;this.outbox=t;this.timers=i}#e=0;isDue(e){return this.ledger.
clusterMillis(e)>=this.#e}setClockOffset(e){if(!(Math.abs(e-(this.ledger.account.offsetMillis??0))<=lh)){this.ledger.account.
offsetMillis=e,this.ledger.storeAccount(),this.#e=0;for(let t of this.ledger.timelines.values())t.expiryDue=0}}#t(e,t){let i=pt(
e,D(t.server_time));return this.ledger.hasPassed(i)||(e.expiryDue=Math.min(e.expiryDue,i)),this.ledger.hasPassed(i)}async reviewLifetimes(){
let e=this.ledger.clusterMillis(),t=new Set(this.ledger.touched),i=r=>this.#e=Math.min(this.#e,r);if(e>=this.#e){this.#e=
1/0;for(let r of this.ledger.timelines.values())e>=r.expiryDue?t.add(r):i(r.expiryDue)}for(let r of[...t].sort((n,o)=>W(
n.id,o.id)))this.ledger.timelines.has(r.id)&&(await this.#s(r),await this.timers.reviewTimers(r),i(r.expiryDue));for(let r of this.
outbox.operations){let n=this.#i(r);!n||r.state==="sending"||(this.ledger.hasPassed(n)?this.outbox.remove(r):i(n))}this.#e<
1/0&&this.ledger.wakeAt(this.ledger.now+Math.min(this.#e-e,ch))}#i(e){let t=this.ledger.timelines.get(e.timeline);return e.
kind!=="edit"||!ge(t)?e.expiresMillis:e.target<=(t.expired??0)?Li(e.expiresMillis,pt(t,t.expiredMillis)):e.expiresMillis??
pt(t,this.ledger.clusterMillis(e.sinceMillis))}async#s(e){if(e.expiryDue=1/0,this.#n(e),e.expired&&!e.withheld.until&&!this.
ledger.hasPassed(pt(e,e.expiredMillis))&&(this.ledger.change(e.id),e.expired=e.expiredMillis=void 0,e.stale=e.unseen=!0,
Oi(e)),!ge(e))return;await this.#o(e);let t;for await(let i of this.ledger.walk(e,1)){if(!this.#t(e,i))break;t=i}e.newest&&
this.#t(e,e.newest)&&(u(e.newest)>u(t)&&(t=e.newest),e.newest=void 0,we(e,Ve)),t&&this.#r(e,u(t),D(t.server_time))}#n(e){
let t=e.withheld;t.last>0&&(u(e.newest)<=t.last&&(e.newest=void 0),this.#r(e,t.last,t.millis),t.last=0),this.ledger.hasPassed(
t.until)&&(t.until=void 0,this.ledger.change(e.id)),e.expiryDue=Math.min(e.expiryDue,t.until??1/0)}#r(e,t,i){let r=f(1,t);
this.ledger.drop(this.ledger.change(e.id),r),e.wanted=_(e.wanted,r),!(r.last<j(e))&&(this.ledger.emit({kind:"expired",timeline:e.
id,from:j(e),to:r.last}),e.expired=r.last,e.expiredMillis=i,e.uncounted=!0)}async#o(e){let t=this.ledger.timelines.get(this.
ledger.inbox);if(!(!t||this.ledger.isConversation(e.id)))for await(let i of this.ledger.walk(t,e.copiesFrom)){if(e.copiesFrom=
u(i),i.source?.timeline!==e.id||i.source.gone)continue;if(!this.#t(e,i))return;let r={...Z(i,{}),source:{...i.source,gone:!0}};
await this.ledger.put(this.ledger.change(t.id),r)}}};var uh=1e4,hh=256,tn=class{constructor(e,t){this.ledger=e;this.index=t}async reviewTimers(e){e.blankMillis&&!this.ledger.
hasPassed(e.blankMillis)&&!e.withheld.until&&!e.left&&await this.#i(this.ledger.change(e.id));let t=e.timers?.filter(i=>this.
ledger.hasPassed(i.dueMillis))??[];t.length>0&&(this.ledger.change(e.id).timers=e.timers.filter(i=>!t.includes(i)));for(let{
first:i}of t.sort((r,n)=>r.first-n.first))for(let r of await this.ledger.read(e,f(i,i+sa-1)))this.ledger.hasRunOut(r)?await this.
blank(e,r):this.ledger.noteTimer(e,r);await this.#e(e);for(let i of e.timers??[])e.expiryDue=Math.min(e.expiryDue,i.dueMillis)}async blank(e,t){
let i=await Ir(t);if(Nd(this.ledger,e,t),await this.index.noteBlank(e,t),t.revision?.redacted&&u(t)===u(e.newest)&&(e.previewAt=
this.ledger.clusterMillis()+uh),!w(e.intervals,u(t))){e.newest=i,e.blankMillis=Math.max(e.blankMillis??0,At(t));return}e.
uncounted=!0,await this.ledger.put(e,i),this.ledger.emit({kind:"revised",timeline:e.id,old:t,new:i})}async#e(e){this.ledger.
hasRunOut(e.newest)&&!w(e.intervals,u(e.newest))&&await this.blank(this.ledger.change(e.id),e.newest);let t=this.ledger.
hasPassed(e.previewAt);(e.newest?ve(e.newest)||this.ledger.hasRunOut(e.newest):t)&&!await this.#t(this.ledger.change(e.id))&&
t&&It(e),(t||e.newest)&&(e.previewAt=void 0),e.expiryDue=Math.min(e.expiryDue,e.previewAt??1/0),this.ledger.isTimed(e.newest)&&
(e.expiryDue=Math.min(e.expiryDue,At(e.newest)))}async#t(e){let t=e.newest?u(e.newest)-1:e.complete;e.newest=void 0;for(let i=0;i<
hh&&t>=j(e);i++){let r=Dr(e,t);if(r){t=r.first-1;continue}let n=await this.ledger.get(e,t--);if(!n||this.ledger.mayPreview(
e,n))return e.newest=n,!!n}return t<j(e)}async#i(e){e.blankMillis=void 0;for(let t of e.blanks??[])for(let i of await this.
ledger.read(e,t))this.ledger.hasPassed(At(i))?e.blankMillis=Math.max(e.blankMillis??0,At(i)):(this.ledger.drop(e,R(u(i))),
it(e,R(u(i))));e.stale=e.unseen=!0,e.threads&&={...e.threads,partial:!0},Oi(e),e.views.void=[],He(e,()=>[]),e.unsummed=e.
intervals}};var Hi=s=>Dt(s)===vi&&s.priority!==k.OnScreen&&(!!s.channel&&s.listed||!s.subscribed&&s.announced>s.complete),sn=s=>[ls,
ds,vi].map(e=>s.filter(t=>Dt(t)===e)).filter(e=>e.length>0);var ei=s=>s.announced-s.complete,rn=class{constructor(e,t){this.ledger=e;this.link=t}awaitsList(e){let t=this.link.catchesUp()&&
Ce(this.ledger,e)&&this.link.awaitsSync(),i=e.channel&&!Ce(this.ledger,e);return e.priority===k.Background&&(t||!i&&!this.
link.hasWholeInbox())&&Lt(e).length===0}allot(e){let{maxBehind:t=0}=this.ledger.config,i=[];for(let n of e){let o=this.link.
catchesUp()&&Ce(this.ledger,n)&&!A(n)&&!n.refused&&ei(n)>0;(!o||n.allowance&&n.allowance.last<=n.complete)&&(n.allowance=
void 0),!(!o||n.allowance||this.awaitsList(n))&&(n.priority===k.Background?i.push(n):ei(n)>t&&this.#e(n,t))}if(i.reduce(
(n,o)=>n+ei(o),0)<=t)return;let r=t;for(let n of sn(i.sort((o,a)=>ei(o)-ei(a))))for(let[o,a]of n.entries()){let d=Math.min(
ei(a),Math.floor(r/(n.length-o)));r-=d,this.#e(a,Math.min(Math.max(1,d+a.brought),t))}}#e(e,t){e.allowance={last:e.announced,
messages:t,streamed:e.subscribed||this.link.live,newestMillis:0},!e.withoutReactions&&ei(e)>t&&this.link.unfollow(e)}async catchUpOf(e){
let t=e.allowance;if(!t)return{last_seq_id:String(e.announced)};let i={last_seq_id:String(t.last),skip_above:String(t.messages)};
if(e.id!==this.ledger.inbox)t.newestMillis=await this.#t(e);else{if(t.streamed)return i;if(t.newestMillis===0)for(let r of this.
ledger.timelines.values())t.newestMillis=Math.max(t.newestMillis,await this.#t(r),D(r.newest?.server_time))}return{...i,
newest_stored:new Date(t.newestMillis+1).toISOString()}}async#t(e){return D((await this.ledger.get(e,Yt(e)))?.server_time)}};var mh=16,fh=6e5,el=s=>s.activityMillis+(s.subscribed?fh:0),nn=class{constructor(e,t){this.ledger=e;this.link=t}#e=[];reset(){
this.#e=[]}has(e){return this.#e.includes(e)}choose(e){this.#e=this.#e.filter(t=>this.#t(t));for(let t of e){if(!this.#t(
t)||this.has(t)||(this.#e.push(t),this.#e.length<=mh))continue;let i=this.#e.sort((r,n)=>el(n)-el(r)).pop();i.unwatched&&
this.link.unfollow(i)}}#t(e){return!!e.channel&&e.listed&&e.priority===k.Background&&!e.refused&&!e.unfollowable&&!Hi(e)&&
this.link.catchesUp()&&this.ledger.timelines.get(e.id)===e}};var ph=256,aa=1e3,tl=8,gh=["SYNC_PRIORITY_LOW","SYNC_PRIORITY_NORMAL","SYNC_PRIORITY_HIGH"],on=class{constructor(e,t,i,r,n,o,a){
this.ledger=e;this.link=t;this.holes=i;this.resets=r;this.stream=n;this.catchUps=o;this.allowances=a}#e=0;async pull(e){
let t=e.reduce((d,l)=>Math.min(d,this.holes.pullAt(l)),1/0);if(this.ledger.now<t)return this.ledger.wakeAt(t);let i=this.#t(
e).slice(0,ph),r=[];for(let d of i)r.push(await this.#i(d));let n=i.map((d,l)=>({t:d,after:m(r[l].after_seq_id),stored:Yt(
d)}));this.ledger.stats.pulls++;let o=qi(i),a={reader:this.ledger.config.user,limit:aa,have:r};this.link.ask("pull",{sync:a},
async({sync:d,problem:l})=>{if(d)return this.#n(n,o,d);let c=i.find(({id:h})=>h===l?.metadata?.timeline);if(!c)return this.
link.pause(l);o(c.id)&&(l?.title==="PERMISSION_DENIED"&&await this.stream.concludeRemoval(this.ledger.change(c.id))||(c.
refused=this.link.failedFor(this.ledger.change(c.id),l)))})}#t(e){let t=o=>o.priority===k.OnScreen||o.wanted.length>0,i=sn(
e.filter(o=>!t(o)));if(i.length<2)return e;let r=++this.#e,n=i.at(r%tl?0:r%tl**2?1:-1);return e.filter(o=>t(o)||Dt(o)===
Dt(n[0]))}async#i(e){let t=this.holes.missing(e);this.holes.beginPull(e),(e.allowance||e.quietReactions&&this.link.catchesUp())&&
(t=_(t,f(e.complete+1)));let i=t[0]?t[0].first-1:e.complete,r={timeline:e.id,after_seq_id:String(i),priority:gh[e.priority]};
return t[0]?{...r,only:t.map(n=>({first:String(n.first),last:String(n.last)}))}:{...r,catch_up:await this.allowances.catchUpOf(
e)}}async#s({t:e,after:t,stored:i},{messages:r=[],caught_up:n={}}){if(e.complete<t)return;n.skipped&&u(n)>e.complete&&e.
id!==this.ledger.inbox&&this.ledger.drop(e,f(i+1)),await this.catchUps.take(e,r,n);let o=e.allowance,a=r.filter(d=>be(d)&&
u(d)<=e.complete).length;o?.messages&&(o.messages=n.skipped?0:Math.max(1,o.messages-a))}async#n(e,t,i){this.resets.takeHistory(
i.history);let r=new Map(i.timelines?.map(n=>[n.timeline?.timeline,n]));for(let n of e){let{t:o}=n;if(!t(o.id))continue;
let a=r.get(o.id),d=this.ledger.change(o.id).floor;if(A(o))continue;if(await this.stream.raiseFloor(o,Math.max(m(a?.timeline?.
first_seq_id),m(a?.cursor?.floor_seq_id))),u(a?.caught_up)>n.after){await this.#s(n,a);continue}let l=a?.messages??[];await this.
stream.fill(o,l,a?.previous_digest);for(let c of l)await this.stream.take(o,{message:c});l.length===0&&o.floor===d&&!(a??
i).has_more&&se(o)}for(let{t:n}of e)this.holes.endPull(n)}};var bh=256,il=32,sl=8,yh=1e3,an=class{constructor(e,t,i){this.ledger=e;this.link=t;this.channels=i}#e=new Set;#t=0;#i;reset(){
this.#e.clear(),this.#t=0,this.#i=void 0}opens({id:e,priority:t}){let i=t===k.OnScreen&&this.ledger.isConversation(e)&&!this.
ledger.isFeed(e);return this.link.v2&&i&&(this.#e.has(e)||this.#e.size<il)}lacks(e){let t=e.priority===k.Background;return e.
unfollowable||e.allowance||t&&!this.channels.has(e)||Hi(e)?!1:e.subscribed?this.#e.has(e.id)!==this.opens(e)||e.unwatched!==
t||e.withoutReactions!==this.#s(e):!t||!this.link.awaitsSync()&&!A(e)&&e.announced<=e.complete}#s(e){return!!e.quietReactions&&
this.link.catchesUp()&&(e.priority!==k.OnScreen||this.opens(e))}#n(e){e.views.owedTo>e.views.toldTo&&ht(e),e.views.owedTo=
0,e.withoutReactions=this.#s(e),e.unwatched=e.priority===k.Background,e.getsCounts=e.withoutReactions&&this.#e.has(e.id);
let t=e.fromNow?0:e.complete;return{timeline:e.id,after_seq_id:String(t),newest:e.fromNow,digest:t?e.digest:"",...e.withoutReactions&&
{without_reactions:!0},...e.unwatched&&{background:!0}}}subscribe(e){let t=e.slice(0,bh);for(let i of t)i.subscribed=!0,
this.#e.delete(i.id);this.link.ask("subscribe",{subscribe:{timelines:t.map(i=>this.#n(i))}},i=>{i.done||this.#d(t,i.problem)})}open(e=[],t=[]){
if(e.length===0||this.#t>=sl)return!1;for(let i of t)this.link.unfollow(i);for(let i of e)this.#t<sl&&this.opens(i)&&this.#r(
i);return!0}#r(e){e.subscribed=!0,this.#a();let t=this.link.unfollowed.splice(0,il);for(let i of t)this.#e.delete(i);this.#e.
add(e.id),this.#t++,this.#i=void 0,this.link.ask("open",{open:{follow:this.#n(e),close:t}},({opened:i,problem:r})=>{if(this.#t--,
i&&e.getsCounts&&this.ledger.change(e.id),i)return this.#o(e.id,i);this.#e.delete(e.id),this.link.unfollowed.push(...t),
this.#d([e],r)})}#o(e,{marks:t=[],next_page_token:i,receipt_counts:r}){let n=o=>this.ledger.emit({kind:"news",frame:o});
for(let o of t)o.reader!==this.ledger.hiddenReader()&&n({receipt:{...o,timeline:e}});r&&n({receipt_counts:{...r,timeline:e}}),
i&&n({opened:{next_page_token:i}})}unsubscribe(e){if(this.#a(),this.link.unfollowed.length===0&&!e){this.#i=void 0;return}
if(this.#i??=this.ledger.now+yh,this.link.v2&&!this.ledger.isDue(this.#i))return;this.link.unfollowed.length===0&&this.link.
unfollow(e);let t=this.link.unfollowed.shift();this.#e.delete(t),this.link.ask("unsubscribe",{unsubscribe:t},()=>{})}ended(e,t){
if(e.subscribed=!1,this.#e.delete(e.id),e.channel&&this.link.resync(),!e.left){if(e.role&&!e.resubscribed&&t.title==="PE\
RMISSION_DENIED"){e.resubscribed=!0;return}e.unfollowable=this.link.failedFor(e,t),this.link.live||=e.unfollowable&&e.id===
this.ledger.inbox}}#a(){this.link.unfollowed=this.link.unfollowed.filter(e=>!this.ledger.timelines.get(e)?.subscribed)}#d(e,t){
this.link.pause(t);for(let i of e)i.subscribed=!1,this.ledger.change(i.id)}};var vh=16,wh=6e4,Ms=s=>({count:m(s?.count),last:m(s?.last_seq_id),read:m(s?.read_seq_id),unread:m(s?.unread),firstUnread:m(
s?.first_unread_seq_id)}),ln=s=>({seq:s,at:0,reactions:[],replies:Ms()}),dn=class{constructor(e){this.ledger=e}storeSelection(e,t){
let i=e.selections??[],r=a=>a.tag&&this.ledger.now-a.fetchedMillis>wh,n=i.slice(0,-vh).filter(r);for(let{tag:a}of n)a!==
t.tag&&e.views.fresh.tags.delete(a);let o=i.filter(a=>!n.includes(a)&&!Vt(a,t));e.selections=[...o,{...t,fetchedMillis:this.
ledger.now}]}async noteTags(e,t){if(this.ledger.isFeed(e.id))return;let i=R(u(t));w(e.untold,i.first)||(e.views.fresh.summaries=
O(e.views.fresh.summaries,i)),e.untold=_(e.untold,f(1,i.last)),e.threads&&!Bi(this.ledger,t)&&(e.views.fresh.replies=O(e.
views.fresh.replies,i)),Cr(e,t),He(e,n=>!n.tag||cs(n,t)?n.gaps:O(n.gaps,i)),I(t)&&!t.revision?.redacted&&await this.#e(e,
I(t),u(t));let r=H(t);r&&ea(e,i),r&&C(t.sender)===this.ledger.config.user&&await this.#i(e,u(t),r),xi(t)&&await this.#t(
e,t)}async#e(e,t,i){let r=await this.ledger.get(e,t);r&&!r.expires_at||(e.views.replied=O(e.views.replied,R(t)),He(e,n=>n.
tag?n.gaps:_(n.gaps,R(t))),await this.changeSummary(e,t,({at:n,replies:o})=>{i<=n||((o.count===0||ve(r))&&(e.views.reacted=
i),o.count++,o.last=i)}))}noteCrossed(e,t){if(this.ledger.isFeed(e.id))return;e.subscribed&&e.getsCounts?e.views.owedTo=
t.last:ht(e),ea(e,t);let{fresh:i}=e.views;i.summaries=O(i.summaries,t),i.replies=O(i.replies,t),this.storeSelection(e,ie(
e,{})),He(e,r=>r.withoutReplies?r.gaps:O(r.gaps,t))}takeReactions(e,t,i){return this.changeSummary(e,u(t),r=>{i<=r.at||(r.
reactions=(t.reactions??[]).map(({key:n="",count:o})=>({key:n,count:m(o),own:r.reactions.some(a=>a.own&&a.key===n)})),r.
toldAt=i)})}noteBlank(e,t){return this.changeSummary(e,I(t),({replies:i})=>{i.count===0||u(t)>i.last||t.revision?.redacted||
(i.count--,i.unread>0&&u(t)>=i.firstUnread&&C(t.sender)!==this.ledger.config.user&&i.unread--)})}async#t(e,{revises:t,...i}){
let r=R(u(t));e.views.unrevised=_(e.views.unrevised,r);let n=a=>Vt(a,{})||!cs(a,i)||t.expired;He(e,a=>n(a)?a.gaps:_(a.gaps,
r));let o=await this.ledger.get(e,r.first);(!o||Ii(o)||m(o.revision?.revision)+1!==m(t.revision))&&Oi(e),Cr(e,o),Cr(e,i)}readSummaries(e,{
first:t,last:i}){return ne(this.ledger.store,St(e.id,t),St(e.id,i))}async changeSummary(e,t,i){if(!w(e.intervals,t))return;
let r=St(e.id,t),n=this.ledger.batch.puts.get(r),o=this.ledger.batch.deletes.some(([d,l])=>d<=r&&r<=l),a=ln(t);n?a=JSON.
parse(n):o||(a=(await this.readSummaries(e,R(t)))[0]??a),await i(a),e.views.void=_(e.views.void,R(t)),this.ledger.batch.
puts.set(r,JSON.stringify(a))}#i(e,t,i){return e.views.reacted=t,this.changeSummary(e,i.target,r=>t>Math.max(r.at,r.toldAt??
0)&&da(r,i))}async takeSummaries(e,t,i,r){let{fresh:n,asking:o,wished:a,reacted:d}=e.views;if(!(r<d)){for(let l of t)this.
ledger.deleteKey(St(e.id,l)),a.summaries=_(a.summaries,R(l)),w(o.summaries,l)&&w(e.intervals,l)&&(n.summaries=O(n.summaries,
R(l)),e.unsummed&&=_(e.unsummed,R(l))),w(o.replies,l)&&(n.replies=O(n.replies,R(l)));for(let l of i){let c=(l.reactions??
[]).map(y=>({key:y.key,count:m(y.count),own:!!y.own})),h=Ms(l.replies),{following:p}=l;await this.changeSummary(e,u(l),y=>Object.
assign(y,{at:r,reactions:c,replies:h,following:p}))}}}readBack(e,t,i,r,n){return this.#s(e,t,i,r,n,-1)}readForward(e,t,i,r,n){
return this.#s(e,t,i,r,n,1)}async#s(e,t,i,r,n,o){let a=o>0,d=a?i.first:i.last,l={messages:[],next:d,lacks:r,passed:0,uncounted:0,
void:[],reactions:[]},{gaps:c}=ie(e,t),h=ie(e,{}).gaps,p=new Map,y=new Set,T=0;for(let F=1;i.first<=l.next&&l.next<=i.last;F++){
let{next:U}=l,de=w(c,U)??w(h,U)??w(e.views.void,U);if(de){l.next=a?de.last+1:de.first-1,F=0;continue}if(l.lacks===0&&!a||
!w(e.intervals,U))break;if(!p.has(U)){let je=t.tag?F:Math.max(1,l.lacks,l.passed,T),Fe=a?f(U,kh(e.intervals,U,je)):f(bd(
e.intervals,U,je),U),Ke=await this.ledger.read(e,Fe);for(let fe of Ke)p.set(u(fe),fe);let rt=Ke.some(ve)?await this.readSummaries(
e,Fe):[];for(let fe of rt)fe.replies.count>0&&y.add(fe.seq)}let E=p.get(U);if(E.revises?.expired||ve(E)&&!y.has(U)){l.void=
O(l.void,R(U)),l.next+=o,T++;continue}let ee=cs(t,E),le=ee&&this.ledger.isMessage(E),qe=ee&&(be(E)||t.tag);if(!ee&&l.passed>=
n||l.lacks===0&&(le||qe))break;le&&l.messages.push(E),!ee&&H(E)&&(l.reactions=O(l.reactions,R(U))),l.next+=o,qe?l.lacks--:
(l.passed++,ee&&l.uncounted++)}return a||l.messages.reverse(),l}async shownCount(e,t,i){if(!i||i.last<j(e))return Ms();let r={
...i,read:Math.max(i.read,Si(e,t),_e(t)&&Pi(e))},n=Math.max(r.read+1,j(e));if(i.unread===0||i.firstUnread>=n)return r;let o=await this.
readBack(e,{tag:t},f(n,i.last),1/0,1/0),a=o.messages.filter(d=>Ni(this.ledger,d));return o.next>=n?r:{...r,unread:a.length,
firstUnread:u(a[0])}}};function kh(s,e,t){for(let i of Pe(s,f(e))){if(i.last+1-i.first>=t)return i.first+t-1;t-=i.last+1-
i.first}}function da(s,{key:e,removed:t}){s.reactions.some(i=>i.key===e)||s.reactions.push({key:e,count:0,own:!1}),s.reactions=
s.reactions.map(i=>i.key===e?{key:e,count:i.count-Number(i.own)+ +!t,own:!t}:i).filter(i=>i.count>0)}var xh=200,un=256,cn=class{constructor(e,t,i){this.ledger=e;this.link=t;this.stream=i}#e;reset(){this.#e=void 0}#t(e,t){
let i=this.ledger.timelines.get(e);return i?.left&&i.leftAt||i?.unread===0&&!i.markedUnread&&ta(i,i.read,Math.min(t,De(i)))?
void 0:this.ledger.change(e)}markRead(e,t){let i=this.#t(e,t);if(!i)return;let r=Math.min(t,De(i));i.mainOnly&&r>Math.max(
i.threads?.read??i.readAcked,i.unsentRead??0)&&(i.unreadReplies&&this.link.reportWithin(st.awaited),i.unsentRead=r,i.freshRead=
!0),this.#i(i,t)}markMainRead(e,t){let i=this.#t(e,t);i&&(Fr(i),this.#i(i,t))}holdsRead(e){return $e(e)&&this.link.awaitsSync()&&
(!this.link.paged||!!e.rewound||this.link.ahead.has(e.id))}readMarks(e){e.freshRead=!1;let t=e.read>e.readAcked?e.read:0,
i=Math.max(e.unsentRead??0,e.mainOnly?0:t);return{...i>0&&{read_seq_id:String(i)},...t>i&&{main_read_seq_id:String(t)}}}#i(e,t){
Math.min(t,De(e))<=e.read||((e.unread>0||e.stale)&&this.link.reportWithin(st.awaited),e.read=Math.min(t,De(e)),e.freshRead=
!0,e.uncounted=!0,jr(e))}owesStored(e){return ta(e,e.delivered,e.complete)?!1:!A(e)&&!e.unackable&&e.complete>e.delivered&&
this.ledger.acknowledges(e.id)}clear(e,t,i){return e.clearedIds=i.length>0?i:void 0,this.#s(e,Math.max(e.complete,u(e.newest),
e.unreadThreads?.[0]?.last??0)+1,t)}async clearArrived(e,t){let i=(a="")=>e.clearedIds.includes(a),r=(await this.ledger.
read(e,f(j(e),e.complete))).filter(be),n=0;for(;r[0]&&i(r[0].message_id)&&$r(e,j(e),u(r[0]));)n=u(r.shift());let o=r.length>
0?[]:t.filter(a=>i(a));e.clearedIds=o.length>0?o:void 0,n>0&&await this.#s(e,n+1,(e.hiddenAt??0)>=e.floor&&r.length===0)}async#s(e,t,i){
(t>e.floor||e.dropped)&&(e.cleared=t,e.clearedTo=t,jr(e),await this.stream.raiseFloor(e,t)),i&&(e.hiddenAt=e.floor,e.hiding=
!0,e.revived=void 0,jr(e))}clearsByUpdate(e){return!!(e.cleared??e.hiding)&&(!!e.left||!!e.role&&!e.rewound)}sendClear(e){
let t=e.cleared??0,i=e.hiding?e.hiddenAt??0:0;this.link.updateDialog(e,{floor_seq_id:String(t),hide_before_seq_id:String(
i)},r=>{!e.left&&!r&&(this.#o(e.id),e.hiding&&e.announced>=e.hiddenAt&&this.link.resync()),!e.left&&r&&r!=="PERMISSION_D\
ENIED"&&se(e),e.unackable=e.left?r==="PERMISSION_DENIED"&&!e.leftAt:!!r,!e.unackable&&(t>=(e.cleared??0)&&(e.cleared=void 0),
i>=(e.hiddenAt??0)&&(e.hiding=void 0))})}takeHidden({timeline:e="",floor_seq_id:t}){let i=this.ledger.timelines.get(e);i&&
m(t)>(i.hiddenAt??0)&&(this.ledger.change(e).hiddenAt=m(t))}async takeReceipt(e){let t=e.receipt;if(t.reader===this.ledger.
hiddenReader())return this.takeHidden(t);if(t.reader===this.ledger.config.user){let i=this.ledger.change(t.timeline),r=m(
t.read_seq_id);i&&(r<i.readAcked||i.movedBack&&r>i.read)&&(i.stale=!0,i.overtaken=!0),i&&await this.takeMarks(i,r,m(t.floor_seq_id))}
this.ledger.emit({kind:"news",frame:e})}async takeMarks(e,t,i){e.rewound||(e.readAcked=Math.max(e.readAcked,t),t>e.read&&
(e.read=t,e.uncounted=!0,e.overtaken=!0)),await this.stream.raiseFloor(e,i)}ack(e,t){let{user:i}=this.ledger.config,r={"\
ack stored":this.ledger.reader,"ack read":i,hide:this.ledger.hiddenReader()}[e],n=e==="ack read"&&!!t[0].rewound,o=t.filter(
c=>e!=="ack read"||!!c.rewound===n).slice(0,un),a=o.map(c=>({t:c,turn:c.turn,item:this.#n(c,e),rewind:n}));for(let c of n?
o:[])this.link.attempt(c,{unreadFrom:c.read+1});let d=a.map(({item:c})=>c),l={reader:r,partial_success:!0,items:d,...n&&
{rewind:n}};this.link.ask(e==="hide"?"ack read":e,{ack:l},c=>{if(!c.ack&&(e!=="hide"||q(c.problem)))return this.link.pause(
c.problem);for(let h of a)this.answered(e,h,c.ack?.failed)})}#n(e,t){return t==="ack stored"?{timeline:e.id,delivered_seq_id:String(
e.complete)}:t==="hide"?{timeline:e.id,floor_seq_id:String(e.hiddenAt)}:e.rewound?{timeline:e.id,read_seq_id:String(e.read)}:
{timeline:e.id,...this.readMarks(e),...e.cleared&&{floor_seq_id:String(e.cleared)}}}answered(e,{t,turn:i,item:r,rewind:n=!1},o){
let a=o?.find(({timeline:d})=>d===t.id);if(e!=="ack stored"&&!a&&this.#o(t.id),t.turn===i){if(this.ledger.change(t.id),a)
t.unackable||=a.error?.reason!=="TIMELINE_NOT_FOUND",a.error?.reason!=="PERMISSION_DENIED"&&se(t);else if(!t.unackable){
Th(t,e,r,n),n&&this.#r(t);let d=t.threads?.unread&&(r.read_seq_id??r.floor_seq_id);e==="ack read"&&t.threads&&(n||d)&&this.
link.resync()}}}#r(e){e.lowers?e.dialog={...e.dialog,rewinds:(e.dialog?.rewinds??0)+1}:this.link.resync(),e.lowers=!1}#o(e){
let t=this.ledger.change(e);!t||!this.ledger.mayHaveDialog(e)||(t.uncounted=!0,(!t.dialog?.exists||t.dialog.markedUnread&&
t.unsent?.markedUnread===void 0)&&this.link.resync())}isAckDue(){return this.#e??=this.ledger.now+xh,this.ledger.isDue(this.#e)?
(this.#e=void 0,!0):!1}};function rl(s,e){e>s.read||(s.read=e-1,s.lowers=e<=s.readAcked,s.readAcked=Math.min(s.readAcked,
s.read),s.unsentRead&&=Math.min(s.unsentRead,s.read)||void 0,s.rewound=!0,Ri(s,{unreadFrom:e}),s.uncounted=!0)}function Th(s,e,t,i){
let r=m(t.read_seq_id),n=m(t.floor_seq_id);e==="ack stored"?s.delivered=Math.max(s.delivered,Math.min(m(t.delivered_seq_id),
s.complete)):e==="hide"?n>=(s.hiddenAt??0)&&(s.hiding=void 0):(s.readAcked=Math.max(s.readAcked,Math.min(Math.max(r,m(t.
main_read_seq_id)),s.read)),!i&&r>=(s.unsentRead??0)&&(s.unsentRead=void 0),!i&&s.threads&&r>s.threads.read&&(s.threads=
{...s.threads,read:r}),i&&r<=s.read&&(s.rewound=void 0,s.movedBack=!0,s.readAcked=r),n>=(s.cleared??0)&&(s.cleared=void 0))}var _h=64,nl=32,Mh=1e4,hn=class{constructor(e,t,i){this.ledger=e;this.link=t;this.marks=i}#e=0;#t=[];#i=!1;reset(){this.#e=
0,this.#t=[],this.#i=!1}carriesRead(e){return this.marks.holdsRead(e)?!1:this.link.v2&&e.doubt===x.NoDoubt&&$e(e)&&!e.rewound&&
!e.cleared}flush(e){this.link.reportWithin(0),this.#i||=e}awaitsConfirmation(){return this.link.up&&this.#t.length>0&&(this.#i||
this.link.busy.has("confirm"))}report(e=[]){let{now:t,out:{frames:i}}=this.ledger,r=e.flatMap(h=>this.#r(h)??[]),n=t>=(this.#t[0]?.
askAt??1/0),o=this.#i||n||e.some(h=>this.#n(h));this.link.reportAround(st.idle);let a=r.length>0&&this.#s(o||i.length>0),
d=a?this.#o(r.slice(0,un)):{};(a||r.length===0)&&(this.link.progress=new Wi);let l=a&&r.length>un;l&&this.link.reportWithin(
0);let c=this.#a(o||l);if(c&&i.length===0)return this.#d(d);a&&i.unshift(d),c&&this.#d({})}#s(e){let{unreported:t,reportAt:i}=this.
link.progress;return this.#t.length>=nl?!1:e||t>=_h||this.ledger.isDue(i)}#n(e){let t=this.ledger.mayHaveDialog(e.id)&&(!e.
dialog?.exists||!!e.dialog.markedUnread);return this.carriesRead(e)&&(e.stale||!!e.unsent||t||!!(e.unsentRead&&e.threads?.
unread))}#r(e){let t=this.#t.flatMap(o=>o.marks.get(e)??[]).filter(o=>o.turn===e.turn),i=(o,a)=>t.every(d=>m(d.item[o])<
a),r={};this.marks.owesStored(e)&&i("delivered_seq_id",e.complete)&&(r.delivered_seq_id=String(e.complete));let n=this.carriesRead(
e)?this.marks.readMarks(e):{};for(let o of["read_seq_id","main_read_seq_id"])n[o]&&i(o,m(n[o]))&&(r[o]=n[o]);return Object.
keys(r).length>0?{t:e,turn:e.turn,item:r}:void 0}#o(e){let t=++this.#e,i=this.ledger.now+Mh;this.#t.push({number:t,askAt:i,
marks:new Map(e.map(n=>[n.t,n]))});let r=e.map(({t:n,item:{delivered_seq_id:o,...a}})=>({timeline:n.id,stored_seq_id:o,...a}));
return{report:{number:String(t),marks:r}}}#a(e){if(this.link.busy.has("confirm"))return!1;this.#i=!1;let[t]=this.#t;return!!t&&
(e||this.#t.length>=nl||this.ledger.isDue(t.askAt))}#d(e){this.link.ask("confirm",e,t=>{t.done||this.link.pause(t.problem)})}takeFailure(e){
let t=this.#t.find(i=>i.number===m(e.number));t&&(t.failed=e,e.problem&&(this.#t=this.#t.filter(i=>i!==t),this.link.reportWithin(
0),this.link.doubtOutcome(e.problem),this.link.recover(e.problem)))}takeConfirmation(e){for(;this.#t[0]&&this.#t[0].number<=
e;){let{marks:t,failed:i}=this.#t.shift();for(let r of t.values())r.item.delivered_seq_id&&this.marks.answered("ack stor\
ed",r,i?.stored),(r.item.read_seq_id??r.item.main_read_seq_id)&&this.marks.answered("ack read",r,i?.read)}}};var mn=class{constructor(e,t,i){this.ledger=e;this.index=t;this.link=i}markTagRead(e,t,i){let r=this.ledger.timelines.get(
e);if(!r||r.left||!this.ledger.mayHaveDialog(e))return;let n=Math.min(i,r.complete),o=_e(t)?0:ie(r,{tag:t}).count?.read??
0;n<=Math.max(Si(r,t),r.views.sentMarks.get(t)??0,o)||(ys(r,a=>a.tag!==t),this.ledger.change(e).unsentTags=[...r.unsentTags??
[],{tag:t,read:n}])}sendTagMarks(e){let t=e.unsentTags.slice(0,es),i=t.map(({tag:r,read:n})=>({tag:r,read_seq_id:String(
n)}));this.link.updateDialog(e,{read_tags:i},r=>this.#e(e,t,r))}async#e(e,t,i){if(i==="PERMISSION_DENIED"){e.unsettable=
!0;return}for(let{tag:r,read:n}of t){e.views.sentMarks.set(r,n),i||Ur(e,_e(r),n),await this.index.changeSummary(e,_e(r),
async a=>{a.replies=await this.index.shownCount(e,r,a.replies)});let o=ie(e,{tag:r});o.count?.count&&this.index.storeSelection(
e,{...o,count:await this.index.shownCount(e,r,o.count)})}ys(e,r=>!t.includes(r)),Ct(e)}};var Os=s=>s.target||lt(s);async function Ss(s,e,t){if(!Os(t)||t.targetId||t.reason===V)return;let i=await s.shown(e,Os(t));
i&&(t.targetId=i.message_id)}function ol(s,e){if(s.target===0){s.attributes=di(s.attributes,u(e));return}s.target=u(e),s.
expectedRevision&&=0,I(e)&&s.kind==="edit"&&(s.attributes=di(s.attributes,I(e)))}function al(s,e){Xe(e)&&s.dialog?.exists&&(e.timerSeconds??=s.timerSeconds||void 0)}function dl(s){return s.expiresAt?{expires_at:s.
expiresAt}:{timer_seconds:s.timerSeconds}}function Gi(s,e){e&&(s.expiresAt=e,s.expiresMillis=Li(s.expiresMillis,D(e)))}function ll({
append:s,echo:e},t){let i=s?.server_time;return!i||t.expiresAt||!t.timerSeconds?e?.expires_at:new Date(D(i)+1e3*t.timerSeconds).
toISOString().slice(0,19)+i.slice(19)}function cl(s,e,t){!Xe(e)||t.expires_at||(u(t)>(s.termless??0)&&s.timerSeconds!==void 0?
e.timerSeconds=0:e.timerSeconds=ci(s)||void 0)}var Oh=63,ul=s=>s?dt(s):void 0,hl=(s,e)=>s.expectedRevision!==void 0&&s.timeline===e.timeline&&s.target===e.target,fn=class{constructor(e){
this.ledger=e;this.operations=[];this.found=new Set;this.#e=!1}#e;async load(){this.operations=await ne(this.ledger.store,
"o","p");for(let e of this.operations){if(!this.ledger.timelines.has(e.timeline))throw Pt("an operation lacks its timeli\
ne");this.found.add(e),e.state==="sending"&&Object.assign(e,{state:"unknown",maybe:!0})}}takeMuteChange(){let e=this.#e;
return this.#e=!1,e}operation(e,t){return this.operations.find(i=>i.timeline===e&&i.id===t)}waiting(e){let t=this.operations.
filter(i=>i.timeline===e&&!i.reason).flatMap(i=>Ot(i)?i.id:i.kind==="recall"&&i.targetId||[]);return[...this.ledger.timelines.
get(e)?.withdrawn??[],...t]}nextOrder(){return(this.operations.at(-1)?.order??0)+1}enqueue(e){let{kind:t,id:i,timeline:r,
target:n=0,type:o="",payload:a="",attributes:d,clientTime:l=""}=e,{expectedRevision:c,timerSeconds:h,expiresAt:p,expiresMillis:y,
targetId:T}=e,F={kind:t,id:i,timeline:r,target:n,type:o,payload:a,attributes:{...d},clientTime:l,order:this.nextOrder(),
state:"queued",seqId:0,reason:"",attempts:0,sinceMillis:this.ledger.now,maybe:!1,...B({expectedRevision:c,timerSeconds:h,
expiresAt:p,expiresMillis:y,targetId:T})};return t==="leave"&&(F.joinedMillis=this.ledger.timelines.get(r).dialog?.joinedMillis??
0),this.operations.push(F),this.setState(F,"queued"),F}storeOperation(e){this.ledger.batch.puts.set(Wo(e.order),JSON.stringify(
e))}setState(e,t){if(e.state=t,t==="sent"&&this.#a(e),t==="sent"&&Ye(e)){let i=pt(this.ledger.timelines.get(e.timeline),
this.ledger.clusterMillis());e.expiresMillis=Li(i,D(e.expiresAt)),e.expiresMillis||delete e.expiresMillis}this.announce(
e)}announce(e){this.#d(e),this.storeOperation(e),this.ledger.emit({kind:"outbox",timeline:e.timeline,operation:{...e}})}requeue(e){
return this.setState(e,e.maybe?"unknown":"queued")}end(e,t){e.reason=t,this.setState(e,e.maybe?"unknown":"rejected")}remove(e){
this.operations=this.operations.filter(t=>t!==e),this.found.delete(e),e.state!=="sent"&&this.#d(e),this.ledger.deleteKey(
Wo(e.order)),this.ledger.emit({kind:"removed",timeline:e.timeline,operation:{...e}})}discard(e){e.state==="sending"&&(e.
state="unknown"),this.remove(e)}async echo(e,t){let i=this.operation(e.id,t.message_id);i&&i.state!=="sent"&&ss(i)&&i.target===
u(t.revises)&&t.sender===(i.sender??this.ledger.reader)&&await this.#t(e,i,t),t.sender===this.ledger.reader&&!t.source&&
this.recallWithdrawn(e,t.message_id,u(t)),this.forgetSent(e),i?.seqId===u(t)&&this.operations.includes(i)&&this.remove(i),
this.#i(e,t)}async#t(e,t,i){let r=t.kind!=="append"||await la(t,i);!r&&(!t.editId||ul(i.client_time)!==ul(t.clientTime))||
(t.seqId=u(i),t.reason="",delete t.detail,Ye(t)&&ca(e),this.setState(t,"sent"),r||this.editAfter(t))}editAfter(e){if(this.
operation(e.timeline,e.editId))return;let t={...e,kind:"edit",id:e.editId,target:e.seqId,targetId:e.id,clientTime:"",timerSeconds:void 0};
this.ledger.config.overwritingEdits||(t.expectedRevision=this.#o(0,t)),this.enqueue(t)}recallWithdrawn(e,t,i){this.keep(
e,t)&&this.enqueue({kind:"recall",id:`recall-${i}-${this.ledger.now}`,timeline:e.id,target:i,targetId:t})}keep(e,t){let i=!!e.
withdrawn?.includes(t);return i&&(this.ledger.change(e.id).withdrawn=Xt(e.withdrawn,t)),i}#i(e,t){this.#s(e,t);for(let i of this.
operations)!i.adrift||i.timeline!==e.id||i.targetId!==t.message_id||(delete i.adrift,ol(i,t),i.reason===V?this.revive(i):
this.setState(i,i.state))}#s(e,t){let i=this.operation(e.id,t.message_id);i?.reason!==me||i.sender!==t.sender||(i.seqId=
u(t),this.finish(i))}finish(e){e.reason="",delete e.detail,this.setState(e,"sent"),this.remove(e)}endLeaves(e,t){for(let i of this.
operations)i.kind!=="leave"||i.timeline!==e||(i.joinedMillis??0)>t||(i.reason||this.ledger.setQuit(e,!0),this.finish(i))}takeJoin(e,t,i){
for(let r of this.operations){let n=(r.joinedMillis??0)<t&&(r.joinedMillis||i);r.kind!=="leave"||r.timeline!==e||!n||(r.
joinedMillis=t,r.reason||t<=this.ledger.clusterMillis(r.sinceMillis)?this.storeOperation(r):r.maybe||r.state==="sending"?
this.finish(r):this.end(r,Oe))}}forgetSent(e){for(let t of this.operations){let{seqId:i}=t;if(t.timeline!==e.id||t.state!==
"sent"||i>e.complete)continue;Ye(t)&&i>=j(e)&&!w(e.intervals,i)?it(e,f(i,Xe(t)?i+Oh:i)):this.remove(t)}}awaitsEcho(e){return this.
operations.some(t=>t.timeline===e.id&&t.state==="sent")}dropSent(e){for(let t of this.operations)t.timeline!==e.id||t.state!==
"sent"||(Xe(t)&&(t.reason="LEFT"),this.remove(t))}resendSent(){for(let e of this.operations)e.state==="sent"&&(e.seqId=0,
e.maybe=!0,this.requeue(e))}disconnect(){for(let e of this.operations)e.state==="sending"&&(e.maybe=!0,this.requeue(e));
for(let e of this.operations)e.state==="sent"&&this.forgetSent(this.ledger.timelines.get(e.timeline))}expire(){let{maxAttempts:e=0,
maxAgeMillis:t=0}=this.ledger.config;for(let i of this.operations.filter(Se)){let r=i.sinceMillis+t;e>0&&i.attempts>=e||
t>0&&this.ledger.now>=r?this.end(i,"GAVE_UP"):t>0&&this.ledger.wakeAt(r)}}async retry(e,t){let i=this.operation(e,t);if(!i?.
reason)return;if(i.reason===V)return Di(this.ledger,e,V);i.reason===ct&&(i.expectedRevision=await this.#r(i));let{clearedIds:r}=this.
ledger.timelines.get(e);r?.includes(t)&&(this.ledger.change(e).clearedIds=Xt(r,t)),delete i.restored,this.found.delete(i),
this.revive(i)}revive(e){delete e.detail,this.requeue(Object.assign(e,{reason:"",attempts:0,sinceMillis:this.ledger.now}))}async prepare(e,t,i){
let{kind:r,id:n,timeline:o,target:a,type:d,payload:l,attributes:c,clientTime:h,expectedRevision:p}=t,y={kind:r,id:n,timeline:o,
target:a,type:d,payload:l,attributes:c,clientTime:h,expectedRevision:p};return y.timerSeconds=t.timerSeconds??void 0,await Ss(
this.ledger,e,y),al(e,y),r==="edit"&&await this.#n(y,i),y}async#n(e,t){t?.silent&&(e.attributes={[he]:"",...e.attributes});
let i=this.operations.filter(n=>n.kind==="edit"&&n.timeline===e.timeline&&n.target===e.target&&!n.reason);e.attributes={
[Ue]:(i.at(-1)??t)?.attributes?.[Ue]??"",...e.attributes},ue(e).length===0&&delete e.attributes[Ue];let r=m(t?.thread_seq_id)||
I({attributes:t?.attributes});r&&!I(e)&&(e.attributes=di(e.attributes,r)),Gi(e,t?.expires_at),this.ledger.config.overwritingEdits||
(e.expectedRevision??=await this.#r(e))}async#r(e){let t=await this.ledger.shown(this.ledger.timelines.get(e.timeline),e.
target??0);return t&&this.#o(m(t.revision?.revision),e)}#o(e,t){let i=this.operations.filter(r=>r.state==="sent"&&hl(r,t));
return Math.max(e,...i.map(r=>r.expectedRevision+1))}#a(e){for(let t of this.operations)!hl(e,t)||t.order<=e.order||t.state!==
"queued"||t.expectedRevision===e.expectedRevision&&(t.expectedRevision++,this.storeOperation(t))}queuedMute(e){let t=i=>!i.
reason&&i.state!=="sent"&&this.ledger.mutedBy(i)===e;return this.operations.filter(t).map(Yo).at(-1)}#d(e){let t=this.ledger.
mutedBy(e);!t||e.state==="sending"||(this.#e=!0,e.state==="sent"&&(t.dialog?.exists?!e.maybe:!this.ledger.account.token)&&
(this.ledger.change(t.id).dialog=Re(t.dialog,Yo(e))))}};async function la(s,e){let t=Z({sender:e.sender,client_time:s.clientTime},
s),i=s.attributes?.[$t]===void 0?J(e):e;return await mt(i)===await mt(t)}function ca(s){s.audience?.outdated||(s.audience=
{...s.audience,outdated:!0})}var Sh=400,pn=s=>!!(s.role||s.left||s.audience?.exists),gn=class{constructor(e,t,i){this.ledger=e;this.link=t;this.outbox=
i}#e=new Map;#t;countWrites(e,t){let i=(this.#e.get(e)??0)+t;i>0?this.#e.set(e,i):this.#e.delete(e)}disconnect(){this.#e.
clear()}wrote(e,{append:t,revise:i}){this.link.v2&&this.#t===e&&(this.#t=void 0);let r=e.audience??{},n=m((t??i)?.participants_version),
o=n?"participants":"version",a=n||(t?.inboxes?m(t.recipients_version):0);if(n&&(this.link.hashes=!0),a>0&&a!==r[o]){this.
ledger.change(e.id).audience={exists:!0,[o]:a,outdated:!0};return}let d=a===0||!r.hash;d!==!!r.outdated&&(this.ledger.change(
e.id).audience={...r,outdated:d})}needsAudience(e){return pn(e)&&e.audience?.outdated&&!e.audience.tooMany&&!this.#e.has(
e)?!0:this.outbox.operations.some(t=>t.timeline===e.id&&hi(t))}askAudience(e){let{turn:t}=e;this.#t=e;let i={list_participants:{
timeline:e.id,page_size:Sh}};this.link.hashes&&(i.accept_hash=!0),this.link.ask("audience",i,async({list_participants:r,
participants_hash:n,problem:o})=>{!r&&q(o)?(this.link.greeted=!1,this.link.pause(o)):e.turn===t&&e.doubt!==x.Restored&&this.#i(
this.ledger.change(e.id),n||await Ph(r),r)})}#i(e,t,i){let r=this.outbox.operations.filter(o=>o.timeline===e.id&&hi(o)),
n=e.audience?.hash?e.audience.hash===t:!r.some(o=>o.maybe);for(let o of r)delete o.restored,n?this.outbox.storeOperation(
o):this.outbox.end(o,Qe);e.audience={...e.audience,hash:t,tooMany:!t,outdated:this.#e.has(e)||this.#t!==e},i&&(e.audience.
participants=m(i.conversation?.version)),m(i?.conversation?.count)>0&&!i?.conversation?.fan_out&&(e.audience.version=0)}doubtAudiences(){
for(let e of this.outbox.operations){let t=this.ledger.timelines.get(e.timeline);if(e.adrift&&e.reason===V&&this.outbox.
revive(e),!Ye(e)||e.reason||!pn(t))continue;let i=this.link.v2&&e.kind==="append";(e.maybe||e.state==="sending"&&!i)&&ca(
t),e.restored=!0,this.outbox.storeOperation(e)}for(let e of this.ledger.timelines.values())e.audience&&={exists:!!e.audience.
exists,hash:!e.audience.outdated&&e.audience.hash||""}}};async function Ph(s){if(!s||s.next_page_token)return"";let e=(s.
participants??[]).map(t=>`${t.user} ${m(t.first_seq_id)} ${D(t.joined_at)}
`);return Ei(e.join("")||String(m(s.recipients_version)))}var bn=(s,e)=>C(e?.sender)===s.config.user,yn=class{constructor(e,t,i,r,n){this.ledger=e;this.outbox=t;this.t=i;this.equal=
r;this.first=n;this.recalls=[];this.writes=[];this.#e=new Map;this.#t=new Map}#e;#t;async takeEntry(e){let{t}=this,i=u(e.
revises);this.#e.set(u(e),e),this.#t.has(i)||this.#t.set(i,m(e.revises.revision)-1),!(!e.revises.redacted||!bn(this.ledger,
e)||i<this.first||w(t.intervals,i))&&this.recalls.push({...await vn(this.ledger,t,i),reason:i>this.equal?V:""})}async takeMessage(e){
let{t,equal:i}=this,r=u(e),n=this.#e.get(u(e.revision)),o=bn(this.ledger,e)&&H(e);if(o&&(this.writes=this.writes.filter(
T=>lt(T)!==o.target||H(T)?.key!==o.key)),r<=i&&u(e.revision)<=i||e.revision?.expired)return;if(e.revision?.redacted){if(!bn(
this.ledger,e)&&!bn(this.ledger,n))return;r<=i?this.recalls.push(await vn(this.ledger,t,r)):this.#i(e);return}let{type:a,
payload:d,attributes:l}=e,c=pt(t,D(e.server_time)),h={kind:"append",id:e.message_id,timeline:t.id,type:a,payload:d,attributes:l,
maybe:!0,restored:pn(t),expiresMillis:c};Gi(h,e.expires_at);let{sender:p="",message_id:y}=(r>i?e:n)??{};if(p!==this.ledger.
reader){if(!this.ledger.account.former?.includes(p))return;h.sender=p,h.reason=me}if(r>i)cl(t,h,e),this.writes.push({...h,
clientTime:e.client_time});else{let T=this.ledger.config.overwritingEdits?void 0:this.#t.get(r)??0;this.writes.push({...h,
kind:"edit",id:y,target:r,expectedRevision:T})}}#i(e){this.writes=this.writes.filter(t=>t.id!==e.message_id),e.sender!==
this.ledger.reader&&(this.t.recalled=Zt(this.t.recalled,e.message_id))}async adapt(e){let{equal:t}=this,i=await this.ledger.
get(this.t,e.target);if(!i||e.reason===V||e.reason===me)return;if(e.target>t&&e.kind==="recall")return this.#i(i),this.outbox.
remove(e);if(e.reason)return;let r=this.writes.find(o=>o.target===e.target||o.kind==="append"&&o.id===i.message_id),n=this.#t.
get(e.target);if(e.target>t&&r&&r.reason!==me)Object.assign(r,{type:e.type,payload:e.payload,attributes:e.attributes}),this.
outbox.remove(e);else if(e.target<=t&&n!==void 0){if(this.writes=this.writes.filter(o=>o!==r),e.expectedRevision===void 0)
return;e.expectedRevision=n+Math.max(0,e.expectedRevision-m(i.revision?.revision)),this.outbox.storeOperation(e)}}};async function vn(s,e,t){
return{kind:"recall",id:await Ei(`${s.reader} ${s.account.history} ${t}
`),timeline:e.id,target:t,restored:!0}}var wn=class{constructor(e,t){this.ledger=e;this.outbox=t}async lostOperations(e,t,i){let r=new yn(this.ledger,this.outbox,
e,t,i),n=(await this.ledger.read(e,f(Math.max(1,i)))).filter(o=>!o.source);for(let o of n)u(o)>t&&u(o.revises)>0&&await r.
takeEntry(o);for(let o of n)o.revises||await r.takeMessage(o);for(let o of this.outbox.operations)o.timeline!==e.id||o.adrift||
(await Ss(this.ledger,e,o),o.target>0&&o.state!=="sending"&&o.state!=="sent"&&await r.adapt(o));for(let o of r.writes)await Ss(
this.ledger,e,o),o.adrift=!!o.targetId&&Os(o)>t,!o.adrift&&lt(o)>t&&(o.reason=V);return[...r.recalls,...r.writes.filter(
o=>!this.ledger.hasPassed(o.expiresMillis))]}#e(e,t){if(!e.targetId||Os(e)<=t)return this.outbox.end(e,V);e.adrift=!0,this.
outbox.storeOperation(e)}rewindOutbox(e,t){for(let i of this.outbox.operations)i.timeline!==e.id||i.state==="sending"||i.
reason===V||(i.state==="sent"?this.outbox.remove(i):i.target>t&&this.#e(i,t));this.rewindTags(e,t)}rewindTags(e,t){for(let i of this.
outbox.operations)i.timeline!==e.id||i.state==="sending"||i.reason===V||lt(i)>t&&this.#e(i,t);ys(e,i=>i.read<=t),Jt(e,i=>i.
root<=t),e.expired=e.expiredMillis=void 0,e.termless&&=Math.min(e.termless,t),bs(e,t),e.quietRun=void 0,this.ledger.dropSummaries(
e,f(1)),e.unsummed=e.intervals}repeat(e,t,i=""){let r=this.outbox.operations.filter(n=>n.timeline===e.id&&Se(n)&&t.length>
0);for(let n of t){if(this.outbox.operation(e.id,n.id))continue;let o=this.outbox.enqueue(n);o.maybe=!!n.maybe,n.sender&&
(o.sender=n.sender),n.adrift&&(o.adrift=!0),n.restored&&(o.restored=!0),n.reason||i?this.outbox.end(o,n.reason||i):this.
outbox.requeue(o)}for(let n of r){let o=this.outbox.nextOrder();this.outbox.remove(n),n.order=o,this.outbox.operations.push(
n),this.outbox.requeue(n)}}async recallAgain(e,t){e.recalled?.includes(t.message_id)&&(e.recalled=Xt(e.recalled,t.message_id),
t.revision?.redacted||this.repeat(e,[await vn(this.ledger,e,u(t))]))}async leaveAgain(){for(let e of this.ledger.account.
quit??[])if(this.ledger.timelines.get(e)?.listed){if(this.ledger.account.missed)this.ledger.setQuit(e,!1);else if(this.ledger.
account.restored){let t=await Ei(`${this.ledger.reader} ${this.ledger.account.history}
`);this.outbox.operation(e,t)||this.outbox.enqueue({kind:"leave",id:t,timeline:e})}}this.ledger.account.restored&&(this.
ledger.account.restored=void 0,this.ledger.storeAccount())}async keepUnverified(e,t){if(!e.lostAfterMillis)return;let i=(await this.
ledger.read(e,f(1,t-1))).find(n=>D(n.server_time)>e.lostAfterMillis);if(!i)return;e.lostAfterMillis=void 0;let r=await this.
lostOperations(e,u(i)-1,1);this.repeat(e,r.filter(n=>n.kind!=="recall"),Qe)}};var Rh=256;async function kn(s,e,t){let i=s.timelines.get(e);return(i?await s.read(i,f(Math.max(0,De(i)-Rh)+1,De(i))):[]).
find(n=>n.message_id===t)}function xn(s,e){let t=e.kind==="edit"&&!e.target?s.operation(e.timeline,e.targetId):void 0;return t&&
Xe(t)?t:void 0}function ml(s,e){return v(!!e,"targetId","must be the id of a message in the outbox, or among the newest \
stored ones"),{...s,target:u(e)}}var fl=s=>Z({silent:he in s.attributes},s);async function pl(s,e,t){Object.assign(e,Z({},
t)),ss(e)&&(e.editId=t.id),["",Qe,me,V].includes(e.reason)?s.announce(e):await s.retry(e.timeline,e.id),e.state==="sent"&&
s.editAfter(e)}function gl(s,e){let t=e?.metadata?.differs?.split(",").some(i=>i==="sender"||i==="client_time");return s.
editId&&e?.title==="MESSAGE_ID_CONFLICT"&&!t?m(e.metadata?.seq_id):0}function bl(s,e,t){let i=ss(t)&&Ot(t)&&!t.sender&&t.
timeline!==s.settings;if(e.discard(t),!i)return;let r=e.operation(t.timeline,t.editId);r&&e.discard(r);let n=s.change(t.
timeline);n.withdrawn=Zt(n.withdrawn,t.id),t.state==="sent"&&e.recallWithdrawn(n,t.id,t.seqId)}var Dh=100;function vl(s,e){let{attributes:t}=J(s);return(s.type??"")===(e.type??"")&&(s.payload??"")===(e.payload??"")&&
Object.entries(J(e).attributes??{}).every(([i,r])=>(t?.[i]??"")===r)}var yl=s=>Object.keys(J(s).attributes??{}).length,wl=(s,e)=>vl(
s,e)&&yl(s)===yl(e);async function kl(s,e,t,i){let r=e.operation(i.timeline,i.id);if(r)return Ch(i,r);let{kind:n,clientTime:o}=i;
if(n!=="append"||!o||s.clusterMillis(t)-D(o)<=Dh)return!1;let a=await kn(s,i.timeline,i.id);return a?.sender===s.reader&&
la(i,a)}function Ch(s,e){return(e.target===(s.target??0)||ui(s)&&e.targetId===s.targetId)&&e.kind===s.kind&&e.clientTime===
(s.clientTime??"")&&(s.kind==="edit"?vl:wl)(e,s)}function xl(s,e,t){if(e.kind==="recall")return t==="REDACTED"||!!e.restored&&
t==="MESSAGE_NOT_FOUND";if(e.kind!=="leave")return t==="REDACTED"&&!!H(e);let i=s.timelines.get(e.timeline);return(!!s.account.
quit?.includes(i.id)||!!i.left&&!!i.leftAt)&&(t==="PERMISSION_DENIED"||t==="TIMELINE_NOT_FOUND")}async function Tl(s,e,t){
for(let i of e.operations){if(i.timeline!==t.id||i.kind!=="edit"||i.reason!==ct||i.adrift)continue;let r=await s.shown(t,
i.target);r&&wl(r,i)&&e.finish(i)}}var Ah=8,Eh=16,Lh=131072,Ih=8192,Tn=class{constructor(e,t,i,r){this.ledger=e;this.link=t;this.outbox=i;this.audiences=r}#e=new WeakMap;#t;sendOutbox(){
this.ledger.isDue(this.link.outboxPausedUntil)&&this.#i(e=>e.doubt===x.NoDoubt||e.refused||!!e.left)}sendWithHello(){if(!dr(
this.ledger.account))return;let e=Ih;this.#i((t,i)=>{let r=Bt(i.payload)+te(i.type+Object.entries(i.attributes).flat().join(
"")).length;return i.kind!=="append"||i.restored||t.doubt!==x.NoDoubt||r>e?!1:(e-=r,!0)})}takeEchoed(){let e=this.#t;return this.#t=
void 0,e}#i(e){let t=this.outbox.operations.filter(r=>r.state==="sending"),i=new Set;for(let r of this.outbox.operations){
let n=this.ledger.timelines.get(r.timeline);if(!Se(r)||i.has(n))continue;let o=t.filter(a=>a.timeline===n.id).at(-1);if(!this.#s(
r,o)||!e(n,r))i.add(n);else if(hi(r)&&(n.left||n.refused))this.outbox.end(r,Qe);else if(hi(r)||r.adrift&&this.#n(r)||this.#r(
r))i.add(n);else if(r.adrift)this.outbox.end(r,V);else{if(!this.#o(t,r))return;t.push(r),this.#a(n,r,o)}}}#s(e,t){return!t||
this.link.v2&&e.kind==="append"&&t.kind==="append"&&t.order<e.order}#n(e){let t=this.outbox.operation(e.timeline,e.targetId);
return!!t&&!t.reason&&(t.order<e.order||!Se(t))}#r(e){return e.kind==="leave"&&(!this.link.hasWholeInbox()||this.link.awaitsSync())}#o(e,t){
let i=e.reduce((r,n)=>r+Bt(n.payload),Bt(t.payload));return e.length>0&&i>Lh?!1:e.length<(this.link.v2?Eh:Ah)}#a(e,t,i){
t.attempts++,this.outbox.setState(t,"sending"),Ye(t)&&this.audiences.countWrites(e,1);let[r,n]=[this.#d(t),t.editId];i&&
(r.after=this.#e.get(i)),this.link.v2&&r.append&&(r.accept_echo=!0);let o=this.link.ask("outbox",r,a=>{a.echo&&r.accept_echo&&
(this.#t=qh(this.ledger.inbox,r.append,a));let d=this.ledger.timelines.get(e.id)!==e;Ye(t)&&!d&&(this.audiences.countWrites(
e,-1),this.ledger.pending.add(e),a.problem||this.audiences.wrote(e,a)),u(a.append)>0&&!d&&this.outbox.recallWithdrawn(e,
t.id,u(a.append)),this.#l(t,a,t.editId!==n)});this.#e.set(t,o)}#d(e){if(e.kind==="leave")return{set_participants:{timeline:e.
timeline,remove:[this.ledger.config.user]}};let t={timeline:e.timeline,message_id:e.id,sender:e.sender??this.ledger.reader},
i={type:e.type,payload:e.payload,attributes:e.attributes};if(e.kind==="append"){let o=e.clientTime&&{client_time:e.clientTime},
a=dl(e);return{append:{...t,...i,...o,...a,fan_out:{recipients:!0}}}}let r=e.kind==="edit"?{content:i}:{redact:!0},n=e.expectedRevision!==
void 0&&{expected_revision:String(e.expectedRevision)};return{revise:{...t,seq_id:String(e.target),...r,...n}}}#l(e,t,i){
let{append:r,revise:n,set_participants:o,problem:a}=t;if(e.state!=="sending")return;let d=gl(e,a),l=d||u(r??n);if(o)this.
ledger.setQuit(e.timeline,!0),this.outbox.finish(e);else if(xl(this.ledger,e,a?.title))this.outbox.finish(e);else if(e.kind===
"append"&&e.expiresAt&&a?.title==="REDACTED")this.outbox.remove(e);else if(l>0){let c=this.ledger.change(e.timeline);e.seqId=
l,c.announced=Math.max(c.announced,l),Gi(e,ll(t,e)),this.outbox.setState(e,"sent"),(i||d)&&this.outbox.editAfter(e),this.
outbox.forgetSent(c)}else this.link.wasHeldBack(a)?(e.attempts--,this.link.recover(a),this.outbox.requeue(e)):q(a)?(e.maybe||=
!a||Ht(a),e.kind==="leave"&&this.link.doubtOutcome(a),this.link.pauseOutbox(a),this.outbox.requeue(e)):i?this.outbox.requeue(
e):(a?.title===ct&&this.ledger.change(e.timeline),e.maybe&&=a?.title!=="MESSAGE_ID_CONFLICT"&&a?.title!==ct,a?.detail&&(e.
detail=a.detail),this.outbox.end(e,a?.title??""))}};function qh(s,e,{append:t,echo:i={}}){let{fan_out:r,timer_seconds:n,
expires_at:o,...a}=e,{seq_id:d,server_time:l,digest:c}=t??{},h=vs({...a,seq_id:d,server_time:l,digest:c,silent:!!i.silent},
i);return m(i.inbox_seq_id)===0?h:{...h,timeline:s,seq_id:i.inbox_seq_id,digest:i.inbox_digest,server_time:i.inbox_server_time??
l,source:{timeline:h.timeline,seq_id:d,digest:c,gone:!1}}}var jh=900,_n=class{constructor(e,t,i,r,n,o){this.ledger=e;this.link=t;this.restore=i;this.holes=r;this.resets=n;this.stream=
o}#e=new WeakMap;async#t(e){let t=new Map([[e.complete+1,await Ai(e.id)]]);e.complete>0&&e.digest&&t.set(e.complete,e.digest);
let i=e.intervals.at(-1)?.last;i&&t.set(i,(await this.ledger.get(e,i)).digest);let r=e.intervals[0]?.first??1/0;for(let d=0,
l=e.complete+1;l>r;d=Math.max(1,2*d)){l=Math.max(e.complete-d,r);let c=await this.ledger.get(e,l);c&&t.set(l,c.digest)}let n=this.#e.
get(e),o=n?await this.ledger.read(e,n):[],a=Math.floor(o.length/jh)+1;for(let[d,l]of o.entries())(d%a===0||d===o.length-
1)&&t.set(u(l),l.digest);return[...t].sort(([d],[l])=>d-l).map(([d,l])=>({seq_id:String(d),digest:l}))}#i(e,t){let i=m(t.
equal_to_seq_id),r=Math.max(1,m(t.timeline?.first_seq_id)),n={first:Math.max(i,r),last:m(t.differs_at_seq_id)},o=this.#e.
get(e),a=n.first!==o?.first||n.last!==o.last,d=Pe(e.intervals,{first:Math.max(i+1,r),last:n.last-1}),l=_l(e,t)&&a&&d.length>
0;return this.#e.set(e,l?n:void 0),l}async verify(e){let t=await this.#t(e),{announced:i,complete:r,turn:n}=e;this.link.
ask("verify",{verify:{timeline:e.id,points:t}},async({verify:o,problem:a})=>{if(e.turn!==n||this.ledger.change(e.id).complete!==
r||a?.title==="PERMISSION_DENIED"&&await this.stream.concludeRemoval(e))return;let d=a?.title==="TIMELINE_NOT_FOUND";!o&&
!d&&a?.title!=="MESSAGE_NOT_FOUND"?e.refused=this.link.failedFor(e,a):(!o||!this.#i(e,o))&&await this.#s(e,o,d,i)})}async#s(e,t,i,r){
e.id===this.ledger.inbox&&e.doubt===x.Restored&&await this.#o(e,m(t?.equal_to_seq_id)),i?await this.#r(e,r):t?await this.#n(
e,t,r):await this.stream.raiseFloor(e,e.complete+2),t&&e.doubt===x.Suspected&&await this.stream.raiseFloor(e,e.nextFloor??
0),e.nextFloor=void 0,e.doubt===x.Restored&&(this.ledger.drop(e,f(e.complete+1)),this.restore.rewindTags(e,m(t?.equal_to_seq_id))),
e.doubt=x.NoDoubt,e.lostAfterMillis=void 0,await this.stream.drain(e)}async#n(e,t,i){let r=m(t.timeline?.first_seq_id),n=m(
t.timeline?.last_seq_id);if(e.id===this.ledger.inbox&&this.ledger.reachInbox(n),e.fromNow)return;let o=m(t.equal_to_seq_id);
if(o===0&&await this.restore.keepUnverified(e,r),e.lostAfterMillis=void 0,_l(e,t)){let a=w(e.intervals,e.complete),d=a?a.
first-1:e.complete;((e.intervals[0]?.first??1/0)<=o||e.selections&&o>0)&&(d=o);let c=Math.min(Math.max(o,d),n);this.ledger.
stats.differences++,this.ledger.emit({kind:"diverged",timeline:e.id,from:e.complete,to:c});let h=await this.restore.lostOperations(
e,o,r);await this.resets.rewind(e,o,c),this.restore.rewindOutbox(e,o),this.restore.repeat(e,h)}else e.doubt===x.Restored&&
this.restore.repeat(e,await this.restore.lostOperations(e,e.complete,r));e.complete>0&&!w(e.intervals,e.complete)&&(e.digest=
""),e.doubt===x.Restored&&(this.holes.unpark(e),await this.resets.refetchRevised(e,e.complete),It(e),Fh(e,o,r),e.read=Math.
min(e.read,e.complete),e.readAcked=e.delivered=0,this.resets.beginAnew(e)),e.announced===i&&(this.holes.unpark(e),e.announced=
e.complete),e.announced=Math.max(e.announced,n),await this.stream.raiseFloor(e,r)}async#r(e,t){await this.resets.vanished(
e,t,!!e.role),e.role&&await this.stream.depart(e)}async#o(e,t){let i=D((await this.ledger.get(e,t))?.server_time)||1;for(let r of this.
ledger.timelines.values()){let n=r.left&&r.leftAt||1/0;r.doubt!==x.Restored||this.ledger.isFeed(r.id)||n<=t||(this.ledger.
change(r.id).leftAt=void 0,r.lostAfterMillis=Math.min(i,r.lostAfterMillis??i))}this.link.relist()}};function _l(s,e){let t=m(
e.differs_at_seq_id);return t>0&&t<=s.complete||m(e.timeline?.last_seq_id)<s.complete}function Fh(s,e,t){s.floor=Math.min(
s.floor,Math.max(1,t)),s.clearedTo&&s.clearedTo<=e+1?(s.cleared=s.clearedTo,s.floor=Math.max(s.floor,s.clearedTo),s.hiddenAt===
s.clearedTo&&(s.hiding=!0)):s.clearedTo=void 0,s.hiding||(s.hiddenAt=void 0)}var Uh=9223372036854,Nh=1024,Bh=100,Mn=class{constructor(e,t,i,r){this.ledger=e;this.link=t;this.outbox=i;this.dialogs=r}#e=0;#t=!1;outdate(){
this.#e=0}wake(){this.#e<1/0&&this.ledger.wakeAt(Math.max(this.#e,this.ledger.now))}unsentAfter(e,t){let i=this.ledger.timelines.
get(e),r=t.mutedUntilMillis??0;v(!!i&&!i.left&&this.ledger.mayHaveDialog(e),"timeline","must be a conversation that the \
user has"),v(r===0||!!t.muted,"mutedUntilMillis","goes only with muted set to true");let n=!t.notificationLevel||t.muted===
(t.notificationLevel!=="everything");v(n,"notificationLevel","goes only with muted set to true, or to false for everythi\
ng");let o=Number.isInteger(r)&&r>=0&&r<=Uh;v(o,"mutedUntilMillis","must be a whole number, and between 1970 and 2262");
let a=zt(i.unsent,t);if(!B(t.attributes))return a;v(t.attributes[""]===void 0,"attributes","must not have an empty key");
let d=Object.entries(Re(i.dialog,a).attributes??{}).flat();for(let l of[d,Ml(e,a).remove_attributes])for(let c of[...l,l.
join("")])Ne("attributes",c,Nh);return a}replaceMute(e){let t=this.ledger.mutedBy(e);t&&(this.ledger.change(t.id).unsent=
B({...t.unsent,...Ti}))}#i(e){if(e.left)return{};let t=B(Re(Re(e.dialog,this.outbox.queuedMute(e)),e.unsent),(i,r)=>!r)??
{};return t.muted&&(t.notificationLevel??="mentions"),!t.mutedUntilMillis||t.timed&&this.#t||(t.mutedUntilMillis>this.ledger.
now?this.#e=Math.min(this.#e,t.mutedUntilMillis):Object.assign(t,Ti)),t}reviewMutes(){let e=this.link.up&&this.dialogs.synced;
if(!(this.ledger.now<this.#e&&e===this.#t)){this.#t=e,this.#e=1/0;for(let t of this.ledger.timelines.values())Qo(this.#i(
t),t)||this.ledger.change(t.id)}}settleDialog(e){let{muted:t,mutedUntilMillis:i,notificationLevel:r,pinned:n,markedUnread:o,
attributes:a,direct:d,hiddenBefore:l=0}=this.#i(e);Object.assign(e,{muted:t,mutedUntilMillis:i,notificationLevel:r,pinned:n,
markedUnread:o,direct:d});let c=B(a);JSON.stringify(c)!==JSON.stringify(e.dialogAttributes)&&(e.dialogAttributes=c),e.listed||=
this.ledger.isSynced(e)&&!e.left;let h=Math.max(e.hiddenAt??0,l),p=h>(e.revived??0)&&(h>=j(e)||this.ledger.account.terms),
y=h>=e.floor&&!!e.clearedIds?.includes(e.newest?.message_id??"");e.hidden=e.unread===0&&(y||p&&u(e.newest)<=(e.hiddenTo??
0))||void 0}mayUpdate(e){let t=$e(e)||!!e.hiding&&!e.unackable;return!this.link.awaitsSync()&&!e.unsettable&&!t&&!this.outbox.
queuedMute(e)}updateDialogs(e){let t=e.slice(0,Bh).map(n=>[n,n.unsent]);for(let[n,o]of t)this.link.attempt(n,{settings:o});
let i=qi(e),r={user:this.ledger.config.user,partial_success:!0,updates:t.map(([n,o])=>Ml(n.id,o))};this.link.ask("ack re\
ad",{update_dialogs:r},({update_dialogs:n,problem:o})=>{if(!n&&q(o))return this.link.pauseOutbox(o);for(let[a,d]of t){let l=o?.
title??n?.failed?.find(c=>c.timeline===a.id)?.error?.reason;this.ledger.change(a.id)!==a||l&&!i(a.id)||this.#n(a,d,l)}})}#s(e,t){
let{markedUnread:i,mutedUntilMillis:r,settingsVersion:n=0}=e.dialog??{};i||r||t.mutedUntilMillis?this.link.resync():e.dialog=
{...e.dialog,settingsVersion:n+1}}#n(e,t,i){if(!i&&Rr(e.dialog,t)&&this.#s(e,t),i?this.ledger.emit({kind:"refused",timeline:e.
id,reason:i}):e.dialog=Re(e.dialog,t),!i&&t.mutedUntilMillis&&(this.link.resync(),t.mutedUntilMillis<=this.ledger.now&&(e.
dialog=Re(e.dialog,{muted:!1}))),i==="PERMISSION_DENIED"){e.unsettable=!0;return}e.unsent=_i(e.unsent,i&&t.attributes?{attributes:t.
attributes}:t)}};function Ml(s,e){let t=e.notificationLevel&&fs[e.notificationLevel];return{...t?{notification_level:t}:
{muted:e.muted},timeline:s,pinned:e.pinned,marked_unread:e.markedUnread,muted_until:e.mutedUntilMillis?new Date(e.mutedUntilMillis).
toISOString():void 0,set_attributes:Re({},e).attributes,remove_attributes:Object.keys(e.attributes??{}).filter(i=>!e.attributes[i]).
sort(W)}}var Ol=1024,On=s=>!!s.bytes||s.intervals.length===0,Sn=s=>s.reduce((e,t)=>e+et(t.timeline??"",0).length+JSON.stringify(t).
length,0);async function Pn(s,e,t){let i=0;for(let r of t)for(let n=r.first;n<=r.last;n+=Ol){let o=await s.scan(et(e,n),
et(e,Math.min(r.last,n+Ol-1)));for(let[a,d]of o)i+=a.length+d.length}return i}async function Sl(s,e,t){let i=e.saved?.intervals??
[];if(e.intervals.length===0)e.bytes=void 0;else if(e.bytes||i.length===0){let n=t.map(u).filter(o=>w(i,o)).map(R).reduce(
O,gr(i,e.intervals));e.bytes=(e.bytes??0)+Sn(t)-await Pn(s,e.id,n)}}var Rl=1024,Wh=4096,Hh=256,Dl=16,Pl=128;function Ps(s,e,t){s.drop(s.change(e.id),t),e.wanted=_(e.wanted,t),e.quietReactions&&
(e.intervals[0]?.first??1/0)>t.last&&He(e,i=>_(i.gaps,f(1,t.last)))}async function Cl(s,e,t,i){let r=Math.max(e.pruned??
0,e.intervals[0]?.first??1/0)+1,n=r+Hh-1;if(n>t)return;let o=[];for(let a of await s.read(e,f(r,n))){let d=u(a);s.refersToConversation(
a)&&d%Wh>0&&w(i,d)&&(o=O(o,R(d)))}for(let a of o){let d=a.last-a.first+1>=Dl;(!w(e.intervals,a.first-1)||d&&await Gh(s,e))&&
Ps(s,e,a)}s.change(e.id).pruned=n,s.wakeAt(s.now)}async function Gh(s,e){if(e.intervals.length<=Pl)return!0;for(let t of e.
intervals.slice(1,Pl/2))if(!(t.last>(e.pruned??0)||t.last-t.first>=Dl)&&(await s.read(e,t)).every(i=>s.refersToConversation(
i)||s.isParticipation(i)))return Ps(s,e,t),!0;return!1}var $h=1024,Vh=64,Al=1e4,Rn=class{constructor(e,t){this.ledger=e;this.link=t;this.consumed=new Set;this.#e=[];this.#t=!1}#e;#t;keepWindow(e,{
timeline:t,messages:i,loading:r,older:n,newer:o}){let a=i.map(u),d=t.complete,l=Math.min(e.around||e.last||d,d),c=n?Math.
min(l,a[0]??l):1,h=(!e.last||e.last>d)&&!o,p=h?d:Math.max(l,...a.slice(-1)),y=f(c,p),T=e.tag?a.map(R):void 0;this.#i({timeline:t.
id,view:JSON.stringify(e),read:y,tagged:T,loading:r,grows:h})}keepLoaded(e,{first:t,last:i}){this.#i({timeline:e.id,view:"",
read:f(t,Math.min(i,e.complete))})}#i(e){let t=this.#e.filter(i=>i.timeline!==e.timeline||i.view!==e.view);this.#e=[...t,
e].slice(-Vh)}async usage(){let e=[];for(let t of this.ledger.timelines.values())t.intervals.length>0&&e.push([t.id,t.bytes??
await Pn(this.ledger.store,t.id,t.intervals)]);return{bytes:e.reduce((t,[,i])=>t+i,0),timelines:Object.fromEntries(e)}}objection(e){
return e.left||e.refused?"cannot be fetched again; forget removes it":e.doubt!==x.NoDoubt||e.lostAfterMillis?"has yet to\
 be compared with the cluster's":e.id===this.ledger.settings?"must not be that of the settings":""}#s(e){let t=e.id===this.
ledger.inbox?e.complete-Rl:e.complete;return[...this.consumed].some(i=>e.id.startsWith(i))?Math.min(t,e.consumed):t}#n(e){
let t=e.complete;for(let i of this.#e)i.timeline!==e.id||!i.grows||i.read.last>=e.complete||(i.seeBy??=this.ledger.now+Al,
this.ledger.isDue(i.seeBy)||(t=Math.min(t,i.read.last)));return t}#r(e){if(this.objection(e))return[];let t=this.link.up&&
!this.ledger.isFeed(e.id);return this.#e.filter(r=>r.timeline===e.id).flatMap(r=>t&&r.tagged||[r.read]).reduce(_,Pe(e.intervals,
f(1,Math.min(this.#s(e),this.#n(e)))))}#o(e){let t=this.#e.filter(r=>r.timeline===e.id&&r.loading),i=e.views.pages.length>
0||Lt(e).length>0;for(let r of t)r.lookBy=i?0:r.lookBy||this.ledger.now+Al,r.loading=i||!this.ledger.isDue(r.lookBy);return t.
some(r=>r.loading)}evict(e){Ps(this.ledger,e,f(1,this.#s(e)))}async review(){if(!this.link.up||!this.link.greeted)return;
let e=this.ledger.timelines.get(this.ledger.inbox);this.objection(e)||await Cl(this.ledger,e,this.#s(e),this.#r(e)),this.
ledger.config.maxStoreBytes&&await this.#a(this.ledger.config.maxStoreBytes)}async#a(e){let t=0;for(let n of this.ledger.
timelines.values()){if(!On(n)&&!this.ledger.touched.has(n))return this.ledger.change(n.id).bytes=await Pn(this.ledger.store,
n.id,n.intervals),this.ledger.wakeAt(this.ledger.now);n.saved&&!On(n.saved)&&!On(n)&&this.ledger.wakeAt(this.ledger.now),
t+=n.bytes??0}let i=t-.9*e;this.#t=(t>e||this.#t&&i>0)&&await this.#d(i);let r=Sn([...this.ledger.touched].flatMap(n=>this.
ledger.writtenIn(n)));(this.#t||r>0&&t+r>e)&&this.ledger.wakeAt(this.ledger.now)}async#d(e){let t=[...this.ledger.timelines.
values()].filter(i=>i.bytes);for(let i of t.sort((r,n)=>n.bytes-r.bytes||W(r.id,n.id))){let r=this.#r(i),[n]=r;if(!n&&this.#n(
i)<i.complete)return!1;if(!n)continue;if(this.#o(i)){if(e<=this.ledger.config.maxStoreBytes/5)return!1;continue}let o=n.
first;e=Math.min(e,i.bytes/2);let a=gr(i.intervals,r).find(d=>d.first>n.first)?.first??1/0;for(let d of await this.ledger.
read(i,f(n.first,Math.min(a,n.first+$h)-1)))if(o=u(d),e-=Sn([d]),e<=0)break;return Ps(this.ledger,i,f(n.first,o)),!0}return!1}};var zh="push";function Dn(s,e,t){s.unknownSources.delete(e),s.hasDialog.set(e,t||!!s.hasDialog.get(e))}function Rs(s,e){
let t=e.attributes?.timeline;t&&s.isParticipation(e)&&s.mayHaveDialog(t)&&Dn(s,t,!0);let i=e.source?.timeline;return!i||
i===zh||s.hasDialog.has(i)||!s.mayHaveDialog(i)||s.isConversation(i)?!1:(s.unknownSources.add(i),!0)}async function El(s){
let e=new Set;for(let t of[...s.touched,...s.unreviewed.splice(0)])s.timelines.get(t.id)!==t||!s.lacksMark(t)||(s.change(
t.id).conversation=!0,e.add(t.id));for(let t of e.size>0?[s.inbox,s.deviceInbox]:[]){let i=s.timelines.get(t);if(i)for await(let r of s.
walk(i,1))e.has(r.source?.timeline)&&await s.put(s.change(t),Z(r,{}))}}var Cn=class{constructor(e,t,i,r,n){this.ledger=e;this.link=t;this.outbox=i;this.gaps=r;this.stream=n}async take(e,t,i){
let r=t.map((n,o)=>i.previous_digests?.[o]||t[o-1]?.digest);for(let[n,o]of t.entries())if(r[n]&&!await Qt(r[n],o))return this.
ledger.damaged(e,u(o));if(e.id===this.ledger.inbox&&this.#e(),i.skipped)return this.#t(e,t,i);for(let n of t)Rs(this.ledger,
n);for(let[n,o]of t.entries())if(this.gaps.cross(e,u(o)-1,r[n]),await this.stream.take(e,{message:o}),A(e)||e.complete<u(
o))return;this.gaps.cross(e,u(i),i.digest),this.outbox.forgetSent(e),await this.stream.drain(e)}#e(){this.link.resync();
for(let[e,t]of this.ledger.timelines)!t.dialog?.exists&&!t.left&&this.ledger.isConversation(e)&&(this.ledger.change(e).stale=
!0)}async#t(e,t,i){let[r,n]=[e.complete+1,u(i)];if(!(n<r)){this.ledger.emit({kind:"skipped",timeline:e.id,from:r,to:n});
for(let o of t){if(u(o)<r)continue;let a=this.ledger.isWithheld(o),d=!o.source&&o.revises?.redacted&&C(o.sender)===this.
ledger.config.user;(a||d)&&await this.ledger.put(e,o),a||await this.stream.takeEffect(e,o)}e.id!==this.ledger.inbox&&(bs(
e,e.complete),e.intervals[0]&&(e.unsummed=[f(e.intervals[0].first,Yt(e))]),Ll(e,n)),e.turn++,await this.stream.jump(e,n,
i.digest)}}async skipBlindly(e){e.left||!this.link.up||this.link.catchesUp()||xs(this.ledger,e,e.announced)&&(this.ledger.
emit({kind:"skipped",timeline:e.id,from:e.complete+1,to:e.announced}),e.id===this.ledger.inbox?this.link.setMissed(!0):(this.
ledger.drop(e,f(1)),bs(e),Ll(e,e.announced)),e.turn++,e.wanted=[],this.link.unfollow(e),await this.stream.jump(e,e.announced))}};
function Ll(s,e){s.stale||=s.counted<e,s.previewed<e&&It(s)}var An=class{constructor(e,t,i){this.ledger=e;this.index=t;this.link=i}isNext(e,t){return u(t)<=e.complete+1?u(t)===e.complete+
1:this.link.catchesUp()&&!t.source&&!!t.gap?.digest&&m(t.gap.after_seq_id)<=e.complete}cross(e,t,i=""){t<=e.complete||(this.
index.noteCrossed(e,f(e.complete+1,t)),e.counted>=e.complete&&(e.counted=Math.max(e.counted,t)),e.consumed===e.complete&&
(e.consumed=t),e.complete=t,e.announced=Math.max(e.announced,t),e.digest=i)}keepOvertaken(e,t){let i=C(t.sender)===this.
ledger.config.user&&H(t);!i||!this.link.catchesUp()||w(e.intervals,u(t))||(ht(e,R(i.target)),i.target>e.complete&&(e.untold=
O(e.untold,R(i.target))),!A(e)&&w(ie(e,{}).gaps,u(t))&&it(e,R(u(t))))}};var Kh=1024,Jh={quiet:100,age:1e3},Qh={quiet:500,age:5e3},Yh=64,En=class{constructor(e,t){this.ledger=e;this.link=t;this.#e=
new WeakMap;this.#t=0;this.#i=new WeakMap;this.held=[]}#e;#t;#i;#s(e){let t=this.ledger.timelines.get(e);return this.link.
hasState||!this.ledger.mayHaveDialog(e)?!1:!t||!!t.left||t.refused||!!t.joinedMillis||!t.probed}hold(e,t){let i=e.id;return this.
ledger.refersToConversation(t)?i=t.source.timeline:this.ledger.isParticipation(t)&&(i=t.attributes?.timeline),!Rs(this.ledger,
t)&&(!i||!this.#s(i))?!1:(this.held.includes(e)||this.held.push(e),!0)}holds(e){return this.held.includes(e)||this.#s(e.
id)||e.id===this.ledger.inbox&&!this.link.hasState}askSources(){let{unknownSources:e,config:t}=this.ledger;if(e.size===0||
this.link.busy.has("classify"))return;let i=[...e].sort(W).slice(0,zr);this.link.ask("classify",{list_cursors:{reader:t.
user,timelines:i}},({list_cursors:r,problem:n})=>{if(!r&&q(n))return this.link.pause(n);for(let o of i)Dn(this.ledger,o,
!1);for(let o of r?.cursors??[])Dn(this.ledger,o.timeline,!!o.updated_at)})}#n(e){return this.#e.has(e)||this.#e.set(e,{
parked:new Map,since:ft,lastPush:ft}),this.#e.get(e)}park(e,t){let i=this.#n(e),r=i.parked.get(u(t.message));i.lastPush=
this.ledger.now,Rs(this.ledger,t.message),!(r?!r.derived:this.#t>=Kh)&&(i.parked.set(u(t.message),t),r||this.#t++)}takeNext(e,t){
let i=this.#e.get(e)?.parked;if(!i)return;let r=e.complete+1;i.has(r)||(r=Math.min(...[...i.keys()].filter(o=>t(i.get(o).
message))));let n=i.get(r);if(!(!n||this.hold(e,n.message)))return i.delete(r),this.#t--,n}settle(e){if(e.announced<=e.complete&&
(e.brought=0),e.announced<=e.complete&&!this.#e.has(e))return;let t=this.#n(e);e.announced<=e.complete?t.since=ft:t.since===
ft&&(t.since=t.lastPush=this.ledger.now)}keepRecall(e,t){(this.#n(e).recalls??=new Map).set(u(t.revises),t)}recallOf(e,t){
return t?.revision?.redacted?void 0:this.#e.get(e)?.recalls?.get(u(t))}noteRevised(e,t){this.#i.get(e)?.add(t)}wasRevised(e,t){
return!!this.#i.get(e)?.has(t)}beginPull(e){this.#i.set(e,new Set)}endPull(e){this.#i.delete(e)}unpark(e,t=1/0){let{parked:i,
recalls:r}=this.#e.get(e)??{};for(let[n,o]of r??[])u(o)<=t&&r.delete(n);for(let n of i?.keys()??[])n<=t&&i.delete(n)&&this.#t--}missing(e){
let t=Lt(e),i=e.complete+1;for(let[r,{derived:n}]of[...this.#n(e).parked].sort(([o],[a])=>o-a))n||(t=O(t,f(i,r-1)),i=r+1);
return O(t,f(i,e.announced)).slice(0,Yh)}pullAt(e){let{quiet:t,age:i}=e.priority===k.OnScreen?Jh:Qh,{lastPush:r,since:n}=this.#n(
e);return e.wanted.length>0||e.allowance?ft:Math.min(r+t,n+i)}};var Ln=class{constructor(e,t,i,r,n,o){this.ledger=e;this.link=t;this.outbox=i;this.audiences=r;this.restore=n;this.holes=
o}beginTurn(e){this.link.unfollow(e),e.turn++,Object.assign(e,ws),e.overtaken=!0}readmit(e){this.beginTurn(e),e.left&&e.
doubt===x.Restored&&(e.returned=!0,e.audience={...e.audience,exists:!0}),e.dropped&&(e.floor=1),e.dropped=void 0,e.left=
void 0,e.views=gs(),e.stale=!0,e.unseen=!0}settleLeft(e){this.holes.unpark(e),e.announced=e.complete,e.wanted=[],Object.
assign(e,Ve),we(e,Ve),e.stale=!1,this.outbox.dropSent(e)}forget(e){e.conversation&&this.ledger.hasDialog.set(e.id,!0);for(let t of this.
outbox.operations)t.timeline===e.id&&this.outbox.discard(t);this.ledger.drop(e,f(1)),this.holes.unpark(e),this.link.unfollow(
e),e.turn++,this.link.setForgotten(e.id,!!e.dialog?.exists),this.ledger.deleteKey(sr(e.id)),this.ledger.deleteKey(as(e.id)),
this.ledger.shelves.forget(this.ledger.batch,e.id),this.ledger.timelines.delete(e.id),this.ledger.pending.delete(e)}takeHistory(e){
let t=ar(e);if(t!==this.ledger.account.history){if(this.ledger.account.history){this.ledger.emit({kind:"history_changed"});
for(let i of this.ledger.timelines.keys()){let r=this.ledger.change(i);r.doubt=x.Restored,r.dialog&&={...r.dialog,hiddenBefore:0},
r.revived=r.hiddenTo=void 0,r.threads&&(r.unsentRead=Math.min(Pi(r),r.read,r.complete)||void 0),this.holes.unpark(r)}this.
audiences.doubtAudiences(),this.outbox.resendSent(),this.ledger.account.restored=!!this.ledger.account.quit?.length||void 0,
this.link.relist()}this.ledger.account.history=t,this.ledger.storeAccount()}}beginAnew(e){e.counted=e.complete,e.uncounted=
!0,e.stale=e.id!==this.ledger.inbox,e.subscribed=e.unackable=!1}async vanished(e,t,i){i||=e.complete>0||this.outbox.awaitsEcho(
e),i&&this.ledger.emit({kind:"deleted",timeline:e.id,from:e.complete}),e.left&&await this.restore.keepUnverified(e,e.complete+
1);let r=e.announced;for(let o of["rewound","hiding","hiddenAt","joinedMillis","attributes"])e[o]=void 0;e.clearedTo=e.revived=
e.hiddenTo=e.threads=e.mainLine=e.timerSeconds=void 0;let n=e.doubt===x.Restored&&!e.left?await this.restore.lostOperations(
e,0,1):[];await this.rewind(e,0,0),this.restore.rewindOutbox(e,0),this.restore.repeat(e,n.filter(o=>o.kind==="append"),"\
TIMELINE_NOT_FOUND"),e.floor=1,e.stale=e.listed=!1,r!==t&&(e.announced=r)}async refetchRevised(e,t){if(e.id!==this.ledger.
inbox)for(let i of await this.ledger.read(e,f(1))){if(i.source||u(i.revision)<=t)continue;let r=f(u(i),u(i));this.ledger.
drop(e,r),e.wanted=O(e.wanted,r)}}async rewind(e,t,i){this.ledger.drop(e,f(t+1)),await this.refetchRevised(e,t),It(e),(e.
cleared??0)>i+1&&(e.cleared=void 0),(e.hiddenAt??0)>i+1&&(e.hiddenAt=void 0,e.hiding=void 0),this.holes.unpark(e),e.complete=
e.announced=i,e.digest=i===0?await Ai(e.id):(await this.ledger.get(e,i))?.digest??"";for(let r of["read","readAcked","de\
livered","consumed"])e[r]=Math.min(e[r],i);e.pruned&&=Math.min(e.pruned,i),e.unsentRead&&=Math.min(e.unsentRead,i)||void 0,
e.floor=Math.min(e.floor,i+1),e.wanted=_(e.wanted,f(i+1)),this.beginAnew(e)}};var Xh=(s,e)=>s&&e?dt(s)===dt(e):!s&&!e,In=class{constructor(e,t,i){this.ledger=e;this.timers=t;this.holes=i}async revise(e,t){
let i=t.revises,r=await this.ledger.shown(e,u(i)),n=w(e.intervals,u(i));if(n||this.holes.noteRevised(e,u(i)),i.expired&&
u(i)>=u(e.newest)&&(e.previewAt=this.ledger.clusterMillis()),!i.redacted&&(Ii(r)||t.withheld||this.ledger.hasRunOut(r))){
r&&!r.revision?.redacted&&await this.timers.blank(e,vs(r,t));return}let o=i.redacted||!(i.superseded||i.gone||i.compacted);
if(!r||!o||m(r.revision?.revision)>m(i.revision))return;let a=m(r.revision?.revision)===m(i.revision);if(a&&Xh(r.revision?.
time,t.server_time))return;let d=vs(Z(r,t),t);if(d.revision={revision:i.revision,time:t.server_time,seq_id:t.seq_id,redacted:!!i.
redacted,original_content_hash:await mt(r),...i.expired&&{expired:!0}},!n)return void(e.newest=d);d=await this.ledger.lapsed(
d),await this.ledger.put(e,d),!(a||ve(r)&&ve(d))&&this.ledger.emit({kind:"revised",timeline:e.id,old:r,new:d})}async redactCopies(e,t){
let{source:i,revises:r}=t,n=!1;for(let o=u(t)-1;!n&&o>=(e.intervals[0]?.first??1/0);o-=Br)for(let a of await this.ledger.
read(e,f(Math.max(1,o-Br+1),o)))if(a.source?.timeline===i?.timeline){if(n||=u(a.source)<=u(r),u(a.revises)===u(r))await this.
ledger.put(e,Z(a,{}));else if(u(a.source)===u(r)&&!a.revision?.redacted){let d=Z(a,{});d.revision={revision:r?.revision,
time:t.server_time,seq_id:i?.seq_id,redacted:!0,original_content_hash:await mt(a),...r?.expired&&{expired:!0}},await this.
ledger.put(e,d),this.ledger.emit({kind:"revised",timeline:e.id,old:a,new:d})}}}};function Il({source:s={},...e}){return{message:{...e,timeline:s.timeline,seq_id:s.seq_id,digest:s.digest},derived:!0}}var qn=class{constructor(e,t,i,r,n,o,a,d,l){
this.ledger=e;this.index=t;this.link=i;this.outbox=r;this.restore=n;this.holes=o;this.gaps=a;this.revisions=d;this.resets=
l}#e=!1;head(e,t){e.heard=!0,e.announced=Math.max(e.announced,t)}async caughtUp(e,t){if(e.resubscribed=!1,e.heard=!0,e.fromNow){
if(e.id===this.ledger.inbox&&t>(e.beforeContent??0))for(let i of this.ledger.withContent())Ge(this.ledger.change(i.id),i.
announced+1);e.fromNow=!1,e.complete=e.delivered=e.consumed=t,t>0&&(e.digest=""),await this.drain(e)}e.announced=Math.max(
e.announced,t),e.id===this.ledger.inbox&&(this.link.live=!0)}async takePushed({messages:e=[],crowded:t=!1}){this.#e=t;for(let i of e){
let r=this.ledger.known(i.timeline);r&&await this.take(r,{message:i})}this.#e=!1}#t(e,t){if(this.link.progress.unreported++,
!be(t)||C(t.sender)===this.ledger.config.user)return;this.#e||e.channel&&e.priority===k.Background?this.link.reportAround(
st.crowded):this.link.reportWithin(st.awaited)}async take(e,t){let i=u(t.message);if(i<=e.complete)return;if(e.announced=
Math.max(e.announced,i),this.gaps.isNext(e,t.message)&&!A(e)&&!this.holes.hold(e,t.message))return await this.#i(e,t),this.
drain(e);this.holes.park(e,t);let{source:r}=t.message;this.holes.held.length>0&&this.ledger.refersToConversation(t.message)&&
!r.gone&&this.ledger.timelines.get(r.timeline)?.probed&&await this.take(this.ledger.change(r.timeline),Il(t.message))}async release(){
for(let e of this.holes.held.splice(0))await this.drain(e)}async drain(e){let t=i=>this.gaps.isNext(e,i);for(let i;!A(e)&&
(i=this.holes.takeNext(e,t));)this.ledger.change(e.id),await this.#i(e,i);this.holes.unpark(e,e.complete)}async#i(e,{message:t,
derived:i}){let r=u(t)>e.complete+1?t.gap?.digest:e.digest;if(!(r&&await Qt(r,t))){if(i)return;if(r)return this.ledger.damaged(
e,u(t))}if(this.gaps.cross(e,u(t)-1,r),!i&&this.ledger.acknowledges(e.id)&&this.#t(e,t),e.complete=u(t),e.digest=t.digest??
"",await this.ledger.put(e,t),this.ledger.isWithheld(t))return this.outbox.echo(e,t);if(t=await this.ledger.lapsed(t),Fd(
this.ledger,e,t),await this.index.noteTags(e,t),await this.outbox.echo(e,t),!await this.takeEffect(e,t))return;await this.
restore.recallAgain(e,t);let n=this.ledger.timelines.get(t.source?.timeline??"");n?.listed&&!n.subscribed&&this.link.resync(),
!t.silent&&!ut(e,t)&&(e.activityMillis=Math.max(e.activityMillis,D(t.server_time))),this.ledger.emit({kind:"arrived",timeline:e.
id,new:ki(t)});let o=this.holes.recallOf(e,t);o&&await this.revisions.revise(e,o)}async takeEffect(e,t){if(this.ledger.refersToConversation(
t))await this.#s(t);else if(xi(t))await this.revisions.revise(e,t);else if(this.ledger.isParticipation(t))await this.#n(
t);else return t.revises?.redacted&&await this.revisions.redactCopies(e,t),!0;return!1}async#s(e){let{source:t={}}=e,i=this.
ledger.change(t.timeline),r=!!e.revises?.redacted,n=Math.max(1,u(t))-1;if(t.gone){if(!i||u(t)<i.floor)return;Ge(i,u(t)),
i.left||se(i);return}if(!i&&r)return;i??=await this.ledger.create(t.timeline,n),i.left&&!r&&this.resets.readmit(i),i.refused=
!1,await this.placeJoined(i,n),await this.raiseFloor(i,m(this.link.ahead.get(i.id)?.floor_seq_id));let o=Il(e),{message:a}=o;
if(await this.take(i,o),this.gaps.keepOvertaken(i,a),u(a)>i.complete&&!a.revises&&i.brought++,!r)return;let d=i.doubt===
x.Restored;if(d&&!i.left)return Ge(i,i.complete+1);i.complete>=u(a)&&!d||(this.holes.keepRecall(i,a),(await this.ledger.
shown(i,u(e.revises)))?.revision?.redacted||await this.revisions.revise(i,a))}async raiseFloor(e,t){if(t<=e.floor)return;
await this.restore.keepUnverified(e,t),this.ledger.emit({kind:"trimmed",timeline:e.id,from:e.floor,to:t});let i=f(1,t-1);
this.ledger.drop(e,i),He(e,r=>_(r.gaps,i)),e.floor=t,e.wanted=_(e.wanted,i),e.uncounted=e.overtaken=!0,e.complete<i.last&&
(e.id===this.ledger.inbox&&!e.fromNow&&this.link.setMissed(!0),e.complete=i.last,e.announced=Math.max(e.announced,i.last),
e.digest="",this.outbox.forgetSent(e),await this.drain(e))}async fill(e,t,i){let r=[];for(let[n,o]of t.entries()){let a=u(
o);if(n>0&&(i=u(t[n-1])===a-1?t[n-1].digest:""),!(A(e)||!w(e.wanted,a)||w(e.intervals,a)||this.holes.wasRevised(e,a))){if(!await this.
ledger.fitsBetween(e,o,i)){this.ledger.damaged(e,a);break}await this.ledger.put(e,o),a===e.complete&&(e.digest=o.digest??
""),await this.outbox.echo(e,o),r=O(r,f(a,a))}}for(let n of r)this.ledger.emit({kind:"loaded",timeline:e.id,from:n.first,
to:n.last})}async#n(e){let{timeline:t="",event:i,lifetime:r}=e.attributes??{};if(!nd(t)||this.ledger.isFeed(t))return;this.
link.resync();let n=this.ledger.change(t),o=D(e.server_time);if(i==="joined"){this.outbox.takeJoin(t,o,n?.left),this.ledger.
setQuit(t,!1),await this.#a(i,e,n);let a=this.ledger.timelines.get(t);a.dialog={...a.dialog,joinedMillis:Math.max(a.dialog?.
joinedMillis??0,o)}}else if(i==="changed")await this.#a(i,e,n);else if(i==="removed"){if(this.outbox.endLeaves(t,o),n?.left||
this.ledger.emit({kind:"left",timeline:t}),!n)return;await this.depart(n,(n.dialog?.joinedMillis??0)>o),n.leftAt=u(e),Vd(
n,e.attributes),ra(n,r),await this.#o(n,e)}else i==="retention"?n?.left&&ra(n,r):i==="cleared"?n&&await this.#o(n,e):i===
"deleted"&&await this.#r(t,o,n)}async#r(e,t,i){if(i?.dialog?.exists&&(i.dialog.joinedMillis??0)>t){if(!A(i)){i.audience=
void 0;return}this.link.relist()}if(!i)return this.ledger.emit({kind:"deleted",timeline:e,from:0});await this.resets.vanished(
i,i.announced,!i.left),await this.depart(i)}async#o(e,{attributes:t={}}){let i=Ts(t.hidden_before_seq_id);i>(e.hiddenAt??
0)&&(e.hiddenAt=i),await this.raiseFloor(e,Math.max(i,Ts(t.floor_seq_id)))}async#a(e,t,i){let{timeline:r="",role:n,first_seq_id:o}=t.
attributes??{},a=Math.max(1,Ts(o));i||(i=await this.ledger.create(r,a-1),i.floor=a,i.joinedMillis=D(t.server_time)),this.
resets.readmit(i),i.role=n,i.listed=!0,i.returned=!1,this.ledger.emit({kind:e,timeline:r,role:i.role,to:a}),await this.raiseFloor(
i,a)}async placeJoined(e,t){e.joinedMillis&&(e.joinedMillis=void 0,await this.jump(e,t))}async depart(e,t=!1){t||(Lr(this.
ledger,e,Ar(e)??{},Oe),e.readAcked=e.read,e.unsentRead=e.unsentTags=void 0),e.doubt===x.Suspected&&(e.doubt=x.NoDoubt),e.
joinedMillis=void 0,await this.drain(e),this.resets.beginTurn(e),e.left=!0,e.leftAt=void 0,e.listed=!1,e.role=void 0,(!t||
!e.dialog?.exists)&&(e.threads&&={...e.threads,...Hr}),e.audience=void 0,(this.ledger.account.missed||e.doubt===x.Restored)&&
Ge(e,e.complete+1)}async takeRole(e,t){let i=Kr(t.preview?.role);if(i===e.role)return;if(!i)return void await this.concludeRemoval(
e);Object.assign(e,Et);let r=e.role?"changed":"joined";e.role=i,(this.ledger.account.missed||e.returned)&&this.ledger.emit(
{kind:r,timeline:e.id,role:i,to:m(t.first_seq_id)}),e.returned=!1}async concludeRemoval(e){if(!e.unaccounted)return!1;this.
ledger.emit({kind:"left",timeline:e.id});let{cleared:t,hiding:i}=e;return await this.depart(e,!0),Object.assign(e,{cleared:t,
hiding:i}),!0}async jump(e,t,i=""){t>e.complete&&(e.complete=t,e.delivered=t,e.consumed=t,e.announced=Math.max(e.announced,
t),e.counted=Math.max(e.counted,t),e.digest=i,this.outbox.forgetSent(e)),await this.drain(e)}async dropUnreached(e){let t=(e.
unreached??0)>e.complete;e.left&&t&&Ui(e)&&(e.dropped=!0,await this.raiseFloor(e,Math.max(De(e),u(e.newest))+1)),(e.left||
!t)&&(e.unreached=void 0)}};var Zh=200,ua=100,em=1e4,tm=s=>s==="ARCHIVE_UNAVAILABLE"||s==="ARCHIVE_DAMAGED",jn=class{constructor(e,t,i,r,n){this.ledger=
e;this.index=t;this.link=i;this.outbox=r;this.stream=n}pullPages(e){if(this.ledger.isFeed(e.id))for(let t of e.views.pages.
splice(0))it(e,t)}askViews(e){for(let t of e){let{pages:i,retryAt:r,wished:n,countAt:o}=t.views;this.ledger.now>=r&&(t.views.
postponed=[]);for(let a of i){if(!t.views.postponed.includes(ps(a)))return this.#t(t,a);this.ledger.wakeAt(r)}if(Mi(n)){
if(this.ledger.now>=o)return this.#s(t);this.ledger.wakeAt(o)}}}#e(e,t,i){let{turn:r,complete:n}=e;this.link.ask("select",
t,async o=>{let a=o.problem,d=m((o.read?.timeline??o.count_tags)?.last_seq_id);e.turn!==r||A(this.ledger.change(e.id))||
a?.title==="PERMISSION_DENIED"&&await this.stream.concludeRemoval(e)||((a?a.title==="TIMELINE_NOT_FOUND":d<n)?se(e):!a||
t.read&&tm(a.title)?await i(o):e.refused=this.link.failedFor(e,a))})}#t(e,t){let i={timeline:e.id,reader:this.ledger.config.
user,...t.forward?{from_seq_id:String(t.first)}:{before_seq_id:String(t.last+1)},limit:Math.min(t.last+1-t.first,aa),with_summaries:!0,
with_previous_digests:!0,without_reactions:!t.tag,without_replies:t.withoutReplies,tags:t.tag?[t.tag]:[],without_expired:!0};
e.views.unrevised=[t.forward?f(t.first,e.complete):f(1,t.last)],e.views.replied=[],e.views.asking=ye(e.views.unrevised),
this.ledger.stats.pulls++,this.#e(e,{read:i},async r=>{if(e.views.pages=[],!r.problem)return this.#i(e,t,r.read??{});e.views.
postponed.push(ps(t)),e.views.retryAt=this.ledger.now+em})}async#i(e,t,i){let{timeline:r,messages:n=[]}=i;await this.stream.
raiseFloor(e,Math.max(m(r?.first_seq_id),m(i.floor_seq_id)));let o=m(i.next_seq_id),a=t.forward&&o?f(o):f(1,o),d=_(_(e.views.
unrevised,f(1,e.floor-1)),a),l=[];for(let[h,p]of n.entries()){let y=u(p),T=i.previous_digests?.[h];if(w(d,y)&&!w(e.intervals,
y)){if(!T||!await this.ledger.fitsBetween(e,p,T)){this.ledger.damaged(e,y);break}await this.ledger.put(e,p),await this.outbox.
echo(e,p),l=O(l,R(y)),y===e.complete&&(e.digest=p.digest??"")}d=_(d,R(y))}for(let h of l)this.ledger.emit({kind:"loaded",
timeline:e.id,from:h.first,to:h.last});if(A(e))return;m(r?.last_seq_id)===e.complete&&(e.digest||=r?.digest??""),d=e.views.
replied.reduce(_,d);let c=ie(e,t);d.length>0&&this.index.storeSelection(e,{...c,gaps:d.reduce(O,c.gaps)}),await this.index.
takeSummaries(e,n.map(u),i.summaries??[],m(r?.last_seq_id))}async takeReacted({timeline:e,last_seq_id:t,summaries:i=[],incomplete:r}){
let n=this.ledger.known(e);if(!n)return;let o=m(t),{asking:a,reacted:d,toldTo:l}=n.views,c=A(n)||o<Math.max(d,l);n.views.
toldTo=Math.max(l,o),r&&(ht(n),n.untold=O(n.untold,f(n.complete+1,o)));let h=this.outbox.operations.filter(p=>p.timeline===
n.id&&!p.reason);for(let p of i){let y=u(p);y>n.complete?n.untold=O(n.untold,R(y)):c||h.some(T=>H(T)?.target===y)?ht(n,R(
y)):(a.summaries=_(a.summaries,R(y)),await this.index.takeReactions(n,p,o))}}#s(e){let{wished:t}=e.views,i=[...t.tags].slice(
0,ua),r=[];for(let o of t.summaries)for(let a=o.first;a<=o.last&&r.length<ua;a++)r.push(a);r.length<ua&&(e.views.countAt=
this.ledger.now+Zh),e.views.asking=ye(t.summaries,i);let n={timeline:e.id,reader:this.ledger.config.user,tags:i,seq_ids:r.
map(String)};this.#e(e,{count_tags:n},async({count_tags:o={}})=>{await this.index.takeSummaries(e,r,o.summaries??[],m(o.
last_seq_id));for(let a of o.counts??[])this.index.storeSelection(e,{...ie(e,a),count:Ms(a)}),e.views.wished.tags.delete(
a.tag);for(let a of e.views.asking.tags)e.views.fresh.tags.add(a)})}};var ql=256,im=16,sm=100,rm={messages:[],void:[],reactions:[],pages:[],more:!1},Fn=class{constructor(e,t,i,r,n){this.ledger=
e;this.index=t;this.link=i;this.blocks=r;this.outbox=n}async viewOf(e,t){let[i,...r]=await this.windowOf(e,t),n=await this.#e(
e,t,i),o=await this.#a(e,t,i),a=n?ye():o;return r.length===0&&!Mi(a)?[i]:[i,()=>{let{wished:l}=e.views;for(let c of r)this.
ledger.change(e.id).views.pages.push(c);l.summaries=a.summaries.reduce(O,l.summaries);for(let c of a.tags)l.tags.add(c);
this.ledger.pending.add(e)}]}async windowOf(e,t){let{around:i=0}=t,r=Math.max(j(e),_e(t.tag)+1),n=this.#t(e,t),o=Math.min(
i||t.last||n,n),a=await this.#i(e,t,f(r,o)),d=i?await this.#s(e,t,f(Math.max(r,o+1),e.complete)):rm,l=[...a.pages,...d.pages],
c=t.optimistic?this.outbox.operations:[],h=[...a.messages,...d.messages].map(E=>us(E,c)),p=Math.min(i,e.announced)>e.complete&&
!e.left,y=this.outbox.operations.filter(E=>E.timeline===e.id&&Td(t,E)&&!Zs(e,E)&&!(d.more&&E.kind==="append")),T=h.filter(
E=>this.blocks.has(E.sender)).map(u),F={timeline:e.saved,messages:h,pending:y.map(E=>({...E})),loading:l.length>0||p,older:a.
more,...i>0&&{newer:d.more},...T.length>0&&{blocked:T}};e.views.void=[...a.reactions,...d.reactions].reduce(O,e.views.void);
let U=nm(e,d.void.reduce(O,a.void));U>0&&l.length===0&&this.#n(e)&&l.push({...t,...f(Math.max(r,U-ql),U)});let de=!!e.withheld.
until&&this.ledger.isFeed(e.id);return[F,...l.filter(E=>!de&&!om(e,E))]}async#e(e,t,i){if(!(!t.last&&!t.around&&!t.tag)||
i.messages.length>0||!(i.loading||e.left)||this.ledger.isFeed(e.id))return!1;for(let{last:n}of e.intervals.slice(-im).reverse()){
let[o]=await this.windowOf(e,{...t,last:n});if(o.messages.length!==0)return Object.assign(i,o,{loading:i.loading}),!0}return!1}#t(e,t){
return t.around||t.tag?e.complete:this.#n(e)&&!e.allowance&&e.announced>e.complete+sm?e.announced:De(e)}async#i(e,t,i){let r=await this.
index.readBack(e,t,i,Math.max(0,t.count),this.#r(e,t)),{next:n}=r,o=r.lacks>0&&n>=i.first&&!e.left,a=o?Math.max(i.first,
n+1-this.#o(r)):n+1,d=a>i.first&&(!e.left||!!w(e.intervals,a-1));return{...r,more:d,pages:o?[{...t,...f(a,n)}]:[]}}async#s(e,t,i){
let r=await this.index.readForward(e,t,i,Math.max(0,t.after??0),this.#r(e,t)),{next:n}=r,o=n<=i.last&&(!e.left||!!w(e.intervals,
n)),a=r.lacks>0&&o&&!e.left,d=Math.min(i.last,n-1+this.#o(r));return{...r,more:o,pages:a?[{...t,...f(n,d),forward:!0}]:[]}}#n(e){
return this.link.up&&!e.left&&!e.refused&&!this.ledger.isFeed(e.id)}#r(e,t){return t.tag&&this.#n(e)?ql:1/0}#o({lacks:e,
uncounted:t}){return Math.max(e,t)}async#a(e,{tag:t,last:i},r){if(this.ledger.isFeed(e.id)||e.complete===0)return ye();let{
fresh:n,wished:o}=e.views,a=await this.#d(e,r,!!t);if(t&&(r.tagged=await this.index.shownCount(e,t,ie(e,{tag:t}).count),
!i&&!r.loading&&!r.older&&!r.newer&&(r.tagged.count=r.messages.filter(c=>!c.revision?.redacted).length)),e.left)return ye();
let d=t&&!n.tags.has(t)?[t]:[];return r.counting=a.length+d.length>0,ye(a.filter(l=>!zo(o.summaries,l)),d.filter(l=>!o.tags.
has(l)))}async#d(e,t,i){let r=t.messages.map(u),n=i||r.length===0?r.map(R):[f(r[0],r.at(-1))],o=new Map;for(let l of n)for(let c of await this.
index.readSummaries(e,l))o.set(c.seq,c);for(let l of this.outbox.operations){let c=l.timeline===e.id&&!l.reason&&!l.adrift&&
H(l);if(!c)continue;let h=o.get(c.target)??ln(c.target);o.set(h.seq,h),(l.state!=="sent"||l.seqId>h.at)&&da(h,c)}let{fresh:a}=e.
views,d=[];t.summaries={};for(let l of t.messages){let{seq:c,replies:h,reactions:p,following:y}=o.get(u(l))??ln(u(l));w(
a.summaries,c)&&(h.count===0&&!e.threads||w(a.replies,c))||(d=O(d,R(c)));let F=l.revision?.redacted?[]:p,U=e.threads&&!e.
left&&(Kt(e,c)??y);F.length+h.count===0&&!U||(t.summaries[c]={reactions:F,replies:await this.index.shownCount(e,ce(c),h)},
U&&(t.summaries[c].following=!0))}return d}};function nm(s,e){let t=s.unsummed?.reduce(_,e)??e;return s.views.void=t.reduce(
O,s.views.void),t.reduce(_,e).at(-1)?.last??0}function om(s,e){let t=i=>i.first===e.first&&i.last===e.last&&i.forward===
e.forward;return s.views.pages.some(i=>Vt(i,e)&&t(i))?!0:!w(s.intervals,ps(e))&&zo(s.wanted.reduce(O,s.intervals),e)}function jl(s){let e=new dn(s),t=new Vr(s),i=new Pr(s,t),r=new fn(s),n=new gn(s,t,r),o=new Tn(s,t,r,n),a=new wn(s,r),d=new Wr(
s,t,i,r),l=new tn(s,e),c=new en(s,r,l),h=new En(s,t),p=new In(s,l,h),y=new Ln(s,t,r,n,a,h),T=new An(s,e,t),F=new qn(s,e,
t,r,a,h,T,p,y),U=new Cn(s,t,r,T,F),de=new nn(s,t),E=new rn(s,t),ee=new an(s,t,de),le=new on(s,t,h,y,F,U,E),qe=new _n(s,t,
a,h,y,F),je=new cn(s,t,F),Fe=new hn(s,t,je),Ke=new mn(s,e,t),rt=new Qr(s,e,t,r),fe=new Yr(s,t,r,a,y,F,je),Je=new Zr(s,t,
i,r,y,fe),ti=new Mn(s,t,r,Je),Q=new jn(s,e,t,r,F),wt=new Fn(s,e,t,i,r),ii=new Rn(s,t);return{ledger:s,link:t,outbox:r,audiences:n,
sender:o,expiry:c,holes:h,resets:y,stream:F,subscriptions:ee,pulls:le,repair:qe,marks:je,reports:Fe,tagMarks:Ke,cursors:fe,
dialogs:Je,settings:ti,pages:Q,views:wt,blocks:i,threads:rt,copies:d,space:ii,catchUps:U,channels:de,allowances:E}}async function Fl(s,e){await s.link.takeAnswer(e);let t=s.sender.takeEchoed();t&&await s.stream.takePushed({messages:[t]})}
async function Ul(s,e){let t=e.head??e.caught_up??e.trimmed;if(e.messages)await s.stream.takePushed(e.messages);else if(e.
confirmed)s.reports.takeConfirmation(m(e.confirmed));else if(e.report_failed)s.reports.takeFailure(e.report_failed);else if(t){
let i=s.ledger.known(t.timeline);if(!i)return;e.head?s.stream.head(i,u(t)):e.caught_up?await s.stream.caughtUp(i,u(t)):await s.
stream.raiseFloor(i,u(t))}else if(e.ended){let i=s.ledger.known(e.ended.metadata?.timeline);i&&s.subscriptions.ended(i,e.
ended)}else if(e.receipt)await s.marks.takeReceipt(e);else if(e.receipts)for(let i of e.receipts.receipts??[])await s.marks.
takeReceipt({receipt:i});else e.reacted?await s.pages.takeReacted(e.reacted):e.dialogs_changed?s.dialogs.takeDialogsChanged(
e.dialogs_changed):(e.signal?!s.blocks.has(e.signal.sender):e.presence??e.receipt_counts)&&s.ledger.emit({kind:"news",frame:e})}function Nl(s,e){let t=!!s.type||(s.payload??null)!==null||Object.keys(s.attributes??{}).length>0;v(t,"content","names n\
othing to change: give a type, a payload, attributes or tags"),v(!!e&&!e.revises&&!e.revision?.redacted,"target","must b\
e a message that the device has: load it, or give the whole content and set replace");let{type:i,payload:r,attributes:n}=J(
e),o=a=>s.attributes?.[a]===""&&a!==Ue&&a!==he;return{...s,type:s.type||i,payload:s.payload??r,attributes:B({...n,...s.attributes},
o)}}var Bl=16,am=4096,Wl=s=>Te(s).replace(/\+/g,"-").replace(/\//g,"_").replace(/=/g,"");async function Hl(s,e){if(e.kind===
"recall"||e.attributes?.[$t]!==void 0)return e;s.account.saltKey||(s.account.saltKey=Wl(Js(Bl)),s.storeAccount());let t=await oi(
te(`${s.account.saltKey}
${e.timeline}
${e.id}`)),i={...e.attributes,[$t]:Wl(t.subarray(0,Bl))};return te(Object.entries(i).flat().join("")).length>am?e:{...e,
attributes:i}}async function Gl(s,e,t,i){let{ledger:r,outbox:n}=s;if(ui(t)&&!xn(n,t)&&(t=ml(t,await i(()=>kn(r,t.timeline,t.targetId)))),
t.kind==="edit"&&!t.replace){let o=await i(()=>Vl(s,t));t=Nl(t,o&&us(o,n.operations))}if(ad(t),!await i(()=>kl(r,n,e,t))){
if(n.operation(t.timeline,t.id))throw new M("MESSAGE_ID_CONFLICT",`the outbox has ${JSON.stringify(t.id)} already`);return t}}
async function $l(s,e,t,i){s.outbox.keep(e,t.id);let r=await s.outbox.prepare(e,t,await Vl(s,t)),n=i&&t.kind!=="leave"?await Hl(
s.ledger,r):r,o=xn(s.outbox,t);o?await pl(s.outbox,o,n):s.outbox.enqueue(n)}async function Vl({ledger:s,outbox:e},t){let[
i,r]=[s.timelines.get(t.timeline),xn(e,t)];return r?fl(r):i&&t.kind==="edit"?s.shown(i,t.target??0):void 0}function zl(s){let e=[...s.ledger.timelines.values()].filter(n=>!n.left&&!n.refused),t=s.outbox.operations.some(n=>!n.reason&&
n.state!=="sent"&&!n.adrift),i=n=>!n.refused&&!n.unackable&&!!n.left&&s.marks.clearsByUpdate(n),r=[...s.ledger.timelines.
values()].some(i);return{listLoaded:!!(s.ledger.account.listed||s.ledger.account.token),caughtUp:s.link.up&&s.link.hasWholeInbox()&&
s.dialogs.isCurrent()&&!e.some(dm),sent:!t&&!r&&!s.blocks.hasUnsent()&&!e.some(lm)}}function dm(s){return s.priority>k.Background&&
!s.listed&&!s.unfollowable&&!s.heard||s.doubt!==x.NoDoubt||!!s.joinedMillis||s.announced>s.complete&&!s.fromNow}function lm(s){
let e=s.unsent??s.unsentTags??s.unsentFollows;return $e(s)||!!s.hiding&&!s.unackable||!!e&&!s.unsettable}var cm=32;function Kl(s){let e=new Map,t=[...s.ledger.pending].sort((i,r)=>r.priority-i.priority||W(i.id,r.id));s.allowances.
allot(t),s.channels.choose(t);for(let i of t){let r=s.channels.has(i),n=i.announced>i.complete&&s.allowances.awaitsList(
i)||s.holes.holds(i),o=s.dialogs.holdsInbox(i),a=n||o||r&&!i.subscribed,d=(y,T)=>{!T||i.refused||i.left&&y!=="clear"||(a=
!0,e.has(y)||e.set(y,[]),e.get(y).push(i))};s.pages.pullPages(i);let l=i.doubt===x.NoDoubt;d("verify",!l);let c=Gd(s.ledger,
i);d(s.subscriptions.opens(i)?"open":"subscribe",l&&!c&&!o&&s.subscriptions.lacks(i)),d("unsubscribe",(i.priority===k.Background||
Hi(i))&&i.subscribed&&!r);let h=l&&(c||i.stale&&!$e(i)||!!i.joinedMillis);a||=h,d("count",h&&(!i.joinedMillis||s.link.hasWholeInbox())),
d("pull",!n&&!A(i)&&(i.announced>i.complete||Lt(i).length>0)),d(s.link.v2?"report":"ack stored",s.marks.owesStored(i)||s.
reports.carriesRead(i)),a||=s.marks.holdsRead(i);let p=s.marks.clearsByUpdate(i);d("ack read",l&&!p&&$e(i)&&!s.reports.carriesRead(
i)&&!s.marks.holdsRead(i)),d("hide",l&&!p&&!i.unackable&&!!i.hiding&&!i.cleared),a||=!!i.unsent,d("update",l&&!!i.unsent&&
s.settings.mayUpdate(i)),d("audience",l&&s.audiences.needsAudience(i)),d("select",!A(i)&&(i.views.pages.length>0||Mi(i.views.
wished))),d("mark tags",l&&!!i.unsentTags&&!i.unsettable),a||=!!i.unsentFollows,d("follow",l&&!!i.unsentFollows&&s.threads.
maySendFollows(i)),d("list threads",l&&!!i.threads?.partial),d("clear",p&&!i.unackable&&(l||!!i.left)),a||s.ledger.pending.
delete(i)}return e}async function Jl(s){if(s.ledger.now<s.link.pausedUntil)return s.ledger.wakeAt(s.link.pausedUntil);if(s.
copies.ask(),!s.link.greeted||s.dialogs.mayBeFlooded()){s.link.busy.has("count")||s.dialogs.greet();return}if(s.copies.unsure)
return;s.dialogs.prepare(),s.holes.askSources();let e=Kl(s),t=(r,n,o=r)=>e.has(o)&&!s.link.busy.has(r)&&n(e.get(o));t("s\
ubscribe",r=>s.subscriptions.subscribe(r)),s.subscriptions.open(e.get("open"),e.get("unsubscribe"))&&(e.delete("unsubscr\
ibe"),t("select",r=>s.pages.askViews(r))),s.link.busy.has("unsubscribe")||s.subscriptions.unsubscribe(e.get("unsubscribe")?.[0]),
t("count",r=>s.cursors.askCursors(r)),await t("verify",r=>s.repair.verify(r.find(n=>n.id===s.ledger.inbox)??r[0])),await t(
"pull",r=>s.pulls.pull(r));let i=s.ledger.now>=s.link.outboxPausedUntil;s.blocks.request(i),s.sender.sendOutbox(),t("aud\
ience",([r])=>s.audiences.askAudience(r)),t("ack read",r=>s.marks.ack("ack read",r)),t("ack read",r=>s.marks.ack("hide",
r),"hide"),i&&(t("ack read",r=>s.settings.updateDialogs(r),"update"),t("ack read",([r])=>s.tagMarks.sendTagMarks(r),"mar\
k tags"),t("ack read",([r])=>s.threads.sendFollows(r),"follow"),s.ledger.account.token&&t("ack read",([r])=>s.marks.sendClear(
r),"clear")),t("select",r=>s.pages.askViews(r)),t("ack stored",r=>s.marks.isAckDue()&&s.marks.ack("ack stored",r)),s.link.
live&&!s.link.busy.has("count")&&s.dialogs.mayList()&&s.dialogs.list(),t("count",([r])=>s.threads.listThreads(r),"list t\
hreads"),s.link.v2&&s.reports.report(e.get("report"))}function Ql(s){if(s.copies.ask(),s.dialogs.greet(),s.copies.unsure||
!s.ledger.out.frames[0].sync_dialogs&&s.ledger.account.history)return;let e=Kl(s),t=e.get("subscribe")?.filter(i=>i.fromNow||
!Ce(s.ledger,i));t?.length&&s.subscriptions.subscribe(t.slice(0,cm)),s.subscriptions.open(e.get("open")),s.pages.askViews(
e.get("select")??[])}var ha=(s,e)=>Object.prototype.toString.call(e)===`[object ${s}]`,Un=s=>typeof s=="string",Wn=s=>typeof s=="function",Ae=[
"a string",Un],Ee=["true or false",s=>typeof s=="boolean"],oe=["a number, and not negative",s=>typeof s=="number"&&s>=0],
Nn=["a function",Wn],Bn={type:Ae,payload:["a string or a Uint8Array",s=>Un(s)||ha("Uint8Array",s)],attributes:["a plain \
object of strings",s=>ha("Object",s)&&Object.values(s).every(Un)],silent:Ee,merge:Ee,replace:Ee,timerSeconds:oe,tags:["a\
n array of strings",s=>Array.isArray(s)&&s.every(Un)]},Yl={...Bn,kind:Ae,timeline:Ae,id:Ae,target:oe,clientTime:Ae,expectedRevision:oe,
targetId:Ae},um={muted:Ee,mutedUntilMillis:oe,pinned:Ee,markedUnread:Ee,attributes:Bn.attributes,notificationLevel:[li.join(
" or "),s=>li.includes(s)]},hm={tag:Ae,withoutReplies:Ee,last:oe,count:oe,around:oe,after:oe,optimistic:Ee},mm={first:oe,
last:oe},Xl={user:Ae,device:Ae,conversations:Ae,maxAttempts:oe,maxAgeMillis:oe,maxBehind:oe,migrations:["an array of fun\
ctions",s=>Array.isArray(s)&&s.every(Wn)],overwritingEdits:Ee,withoutPushes:Ee,dial:Nn,token:Nn,appVersion:Ae,onEvent:Nn,
adoptCopy:Ee,maxStoreBytes:oe,offline:Ee};function gt(s,e,t,i=[]){v(ha("Object",e),s,"must be an object");let r=e,n=Object.
keys(t);for(let o of Object.keys(r))v(n.includes(o),o,`is no field of ${s}, which has ${n.join(", ")}`);for(let[o,[a,d]]of Object.
entries(t)){let l=r[o]===void 0||r[o]===null;v(l?!i.includes(o):d(r[o]),o,"must be "+a)}}var Ds=s=>gt("the content",s,Yl);
function Zl(s){gt("the submission",s,Yl,["kind","timeline"])}function Cs(s,e){gt("the update",s,um,e)}function ec(s){if(gt(
"the view",s,hm,["count"]),X("last",s.last??0),X("count",s.count),X("around",s.around??0),X("after",s.after??0),v(!s.around||
!s.last,"around","must not go with last"),!s.tag)return;Wt("tag",[s.tag]);let e=!ai(s.tag)&&!s.withoutReplies;v(e,"tag",
"must not be that of a reaction, or go with withoutReplies")}var ma=s=>gt("the interval",s,mm,["first","last"]);function tc(s){
gt("the options",s,{...Xl,store:["a Store",t=>["scan","commit"].every(i=>Wn(Object(t)[i]))]},["user","device","dial","st\
ore"])}function ic(s){gt("the options",s,{...Xl,name:Ae,store:Nn},["user","device","dial"])}function sc(s){gt("the optio\
ns",s,{timeoutMillis:oe,signal:["an AbortSignal",t=>Wn(Object(t).addEventListener)]})}function Hn(s,e){gt("the watch",{presence:s,
receipts:e},{presence:Bn.tags,receipts:Bn.tags},["presence","receipts"]),s.forEach(ns),e.forEach(Ze),v(!e.some(t=>t.startsWith(
"presence/")),"receipts","must not begin with presence/")}var As=Symbol("spread");var $i=class s{#e;constructor(e){this.#e=e}static async open(e,t){od(t);let i=`${t.user}#${t.device}`,r=await ud(e,i,t.migrations??
[],t.adoptCopy),n=jl(new Nr(t,e,r));return await n.ledger.load(),await n.outbox.load(),await n.blocks.load(),n.copies.load(),
new s(n)}[As](){return this.#e.link.spread(),this}get inbox(){return this.#e.ledger.inbox}get clockOffset(){return this.#e.
ledger.account.offsetMillis??0}isFeed(e){return this.#e.ledger.isFeed(e)}isMessage(e){return this.#e.ledger.isMessage(e)}stats(){
return{...this.#e.ledger.stats}}timeline(e){return this.#e.ledger.timelines.get(e)?.saved}timelines(){let e=Array.from(this.#e.
ledger.timelines.values(),i=>i.saved),t=i=>parseFloat(i.newest?.server_time?.slice(19)??"")||0;return e.sort((i,r)=>+!i.
pinned-+!r.pinned||r.activityMillis-i.activityMillis||t(r)-t(i)||W(i.id,r.id))}blocks(){return this.#e.blocks.users()}outbox(){
return this.#e.outbox.operations.map(e=>({...e}))}messages(e,t=f(1)){let i=this.#e.ledger.timelines.get(e);return this.#r(
async()=>i?this.#e.ledger.read(i,t):[])}async window(e,t,i){let r=this.#e.ledger.timelines.get(e)??Fi(Me(e),Me(e)),[n,o]=await this.#r(
()=>this.#e.views.windowOf(r,{last:t,count:i}));return o?[n,f(o.first,o.last)]:[n]}async view(e,t,i){let r=this.#e.ledger.
timelines.get(t)??Fi(Me(t),Me(t)),[n,o]=await this.#r(()=>this.#e.views.viewOf(r,i));return this.#e.space.keepWindow(i,n),
[n,o&&await this.#o(e,o)]}setClockOffset(e,t){return this.#o(e,i=>i.expiry.setClockOffset(t))}clockWasSetBack(e){this.#e.
ledger.setBack=e}mayHaveExpired(e){return this.#e.expiry.isDue(e)}tick(e){return this.#o(e,()=>{})}connected(e){return this.#o(
e,t=>rc(t,!1))}welcomed(e){return this.connected(e)}hello(e){let t=this.#e.link.v2&&!this.#e.link.answered;return this.#o(
e,i=>rc(i,!0),i=>{Ql(i),!t&&!i.copies.unsure&&i.sender.sendWithHello()})}flush(e,t){return this.#o(e,i=>i.reports.flush(
t))}awaitsConfirmation(){return this.#e.reports.awaitsConfirmation()}disconnected(e){return this.#o(e,nc)}receive(e,...t){
return this.#o(e,async i=>{if(i.link.up)for(let r of t)await(m(r.id)===0?Ul(i,r):Fl(i,r))})}async follow(e,t,i){Ze(t);let r=Object.
values(k).includes(i)&&t!==this.inbox;return v(r,"priority","must be 0 to 2, and not be given for the inbox"),this.#o(e,
async n=>{let o=n.ledger.change(t)??await n.ledger.create(t,0);i===k.OnScreen&&o.priority!==i&&!n.ledger.isSynced(o)&&(o.
stale=!0,o.unseen=!0),o.probed&&=o.priority>k.Background||n.ledger.isSynced(o),o.priority=i,o.refused=o.unfollowable=!1})}async load(e,t,{
first:i,last:r}){return X("first",i),X("last",r),this.#t(e,t,n=>{let o=n.ledger.change(t);it(o,f(i,r)),n.space.keepLoaded(
o,f(i,r))})}async markRead(e,t,i){return this.#i(e,t,i,r=>r.marks.markRead(t,i))}async markMainRead(e,t,i){return this.#i(
e,t,i,r=>r.marks.markMainRead(t,i))}async setFollowing(e,t,i,r){let n=this.timeline(t);return v(!!n?.threads&&!n.left,"t\
imeline","must be a conversation of the user with collapsed threads"),X("root",i),v(i>0&&i<=n.announced,"root","must be \
the SeqId of a message"),this.#s(e,t,o=>oa(o,i,r))}async setBlocked(e,t,i){return this.#e.blocks.check(t,i),this.#o(e,r=>r.
blocks.set(t,i))}async markTagRead(e,t,i,r){return Wt("tag",[i]),this.#i(e,t,r,n=>n.tagMarks.markTagRead(t,i,r))}async markUnread(e,t,i){
return X("seq",i),v(i>0,"seq","must be the SeqId of the first message that is unread again"),this.#t(e,t,({ledger:r})=>this.
timeline(t).left?Di(r,t,Oe):rl(r.change(t),i))}async updateDialog(e,t,i){Cs(i);let r=this.#e.settings.unsentAfter(t,i);return this.#s(
e,t,n=>{n.unsent=r,Ri(n,{settings:zt({},i)})})}async clear(e,t){return this.#n(t),this.#t(e,t,i=>i.marks.clear(i.ledger.
change(t),!1,i.outbox.waiting(t)))}async hide(e,t){return this.#n(t),this.#t(e,t,i=>i.marks.clear(i.ledger.change(t),!0,
i.outbox.waiting(t)))}async forget(e,t){return this.#n(t),this.#s(e,t,i=>this.#e.resets.forget(i))}async evict(e,t){let i=this.#e.
ledger.timelines.get(t),r=i?this.#e.space.objection(i):"";return v(!r,"timeline",r),this.#s(e,t,n=>this.#e.space.evict(n))}usage(){
return this.#r(()=>this.#e.space.usage())}keepUnconsumed(e){this.#e.space.consumed.add(e)}progress(){return zl(this.#e)}markConsumed(e,t,i,r){
return this.#s(e,t,n=>{n.consumed===i&&(n.consumed=Math.min(r,n.complete))})}async submit(e,t,{salted:i=!1}={}){let r=await Gl(
this.#e,e,t,n=>this.#r(n));return this.#o(e,async n=>{if(!r)return;let o=n.ledger.timelines.get(t.timeline)??await n.ledger.
create(t.timeline,0);n.settings.replaceMute(r);let a=t.kind==="append"?I(t):0;Kt(o,a)===!1&&oa(n.ledger.change(o.id),a,!0),
await $l(n,o,r,i)})}retry(e,t,i){return this.#o(e,r=>r.outbox.retry(t,i))}discard(e,t,i){return this.#o(e,r=>{let n=r.outbox.
operation(t,i);n&&bl(r.ledger,r.outbox,n)})}#t(e,t,i){return this.#o(e,r=>this.timeline(t)?i(r):Di(r.ledger,t,"UNKNOWN_T\
IMELINE"))}#i(e,t,i,r){return X("seq",i),i>0?this.#t(e,t,r):this.#o(e,r)}#s(e,t,i){return this.#o(e,r=>{let n=r.ledger.change(
t);return n&&i(n)})}#n(e){v(!this.isFeed(e),"timeline","must not be one that the device always follows")}async#r(e){if(this.
failed)throw this.failed;try{return await e()}catch(t){throw this.failed=Y(t,"STORE")}}#o(e,t,i=Jl){let r=this.#e;return this.#r(
async()=>{r.ledger.begin(e);let n=r.copies.adopt();n&&r.resets.forget(n),await t(r),await r.stream.release(),await r.dialogs.
review(),await El(r.ledger),await r.expiry.reviewLifetimes(),await r.space.review(),r.outbox.takeMuteChange()&&r.settings.
outdate(),r.settings.reviewMutes();for(let o of[...r.ledger.touched].sort((a,d)=>W(a.id,d.id)))await fm(r,o);return r.outbox.
expire(),r.outbox.takeMuteChange()&&r.settings.outdate(),r.settings.wake(),r.link.up&&await i(r),r.link.fence(),r.ledger.
commit()})}};async function fa(s,e,t){s.ledger.timelines.has(e)||((await s.ledger.create(e,0)).fromNow=t),s.ledger.timelines.
get(e).priority===k.Background&&(s.ledger.change(e).priority=k.Followed)}async function fm(s,e){if((s.ledger.timelines.get(
e.id)??e)!==e||(s.ledger.out.changed.push(e.id),!s.ledger.timelines.has(e.id)))return;await s.catchUps.skipBlindly(e),await s.
stream.dropUnreached(e),e.clearedIds&&!A(e)&&await s.marks.clearArrived(e,s.outbox.waiting(e.id)),s.ledger.storePreview(
e),e.floor!==e.saved?.floor&&Ct(e),await Bd(s.ledger,e),await s.threads.settleThreads(e),e.newestBlocked=s.blocks.has(e.
newest?.sender)||void 0,s.outbox.forgetSent(e),await Tl(s.ledger,s.outbox,e),e.left&&s.resets.settleLeft(e),e.stale&&=!s.
ledger.isFeed(e.id),!e.saved&&s.ledger.account.forgotten?.includes(e.id)&&(s.link.setForgotten(e.id,!1),s.link.relist()),
s.settings.settleDialog(e);let t=e.saved?.unread??0;e.unread!==t&&s.ledger.emit({kind:"unread",timeline:e.id,from:t,to:e.
unread}),s.holes.settle(e),await Sl(s.ledger.store,e,s.ledger.writtenIn(e)),s.ledger.save(e),s.ledger.pending.add(e)}async function rc(s,e){
nc(s),s.link.connect(e),s.subscriptions.reset(),s.channels.reset(),s.marks.reset(),s.reports.reset(),s.ledger.hasDialog.
clear(),s.ledger.unknownSources.clear(),await fa(s,s.ledger.inbox,!0),s.ledger.config.withoutPushes||(await fa(s,s.ledger.
deviceInbox,!1),await fa(s,ji,!0));for(let t of s.ledger.timelines.values())Object.assign(t,ws),s.holes.endPull(t),s.ledger.
pending.add(t);s.dialogs.beginListing()}function nc(s){s.link.up=!1,s.audiences.disconnect(),s.outbox.disconnect()}var Gn=class s{constructor(e,t,i){this.options=e;this.disk=t;this.replica=i;this.queued=Promise.resolve();this.#e=!!t.readOnly,
this.#n()}#e;#t;static async open(e){let t=new Sr(e.store);return new s(e,t,await oc(t,e))}take(e){let t=this.queued.then(
()=>this.failed?Promise.reject(this.failed):e());return this.queued=t.catch(()=>this.#i()),t}fail(e){this.failed||(this.
failed=e,clearTimeout(this.#t),this.keeper?.failed(e))}recover(){let e=async()=>{this.disk.readOnly&&(await this.disk.probe(),
this.disk.retry(),await this.#s())};return this.take(e).catch(()=>this.#n())}async force(e){let t=this.disk.readOnly;this.
disk.retry();try{await e(await $i.open(this.disk,this.options))}catch(i){throw this.disk.readOnly??=t,i}finally{await this.#s()}}async#i(){
this.failed||(this.disk.readOnly&&!this.#e?await this.#s():this.replica.failed&&this.fail(this.replica.failed))}async#s(){
try{this.replica=await oc(this.disk,this.options),this.#e=!!this.disk.readOnly,this.#n(),await this.keeper?.reopened()}catch(e){
this.fail(Y(e,"STORE"))}}#n(){clearTimeout(this.#t),this.disk.readOnly&&!this.failed&&(this.#t=setTimeout(()=>{this.recover()},
this.disk.pause))}};async function oc(s,e){try{return(await $i.open(s,e))[As]()}catch(t){if(!s.readOnly||(await s.store.
scan(Be,Be)).length===0)throw t;return(await $i.open(s,e))[As]()}}var pm=256,gm=1e3,Vi=class s{constructor(e,t){this.options=e;this.#e=t,t.keeper={reopened:()=>this.#D(),failed:i=>this.#I(
i)},this.#r=new Tr(t.disk,(i,r)=>this.#S((n,o)=>n.follow(o,i,r))),this.#s=new br({look:i=>this.#E(i),write:i=>this.#b(i),
ended:()=>!!t.failed}),this.#i=new _r({reader:`${e.user}#${e.device}`,status:()=>this.status,look:i=>this.#E(i),view:async(i,r)=>{
let[n,o]=await this.#m.view(this.#M(),i,r);return o&&this.#L(o),this.#n.overlaid(n)}}),this.#n=new kr(e.user,{watch:i=>this.#t.
watch(i),call:i=>this.#O(i),shownChanged:()=>this.#F(),overlayChanged:i=>this.#i.notify(r=>r.of==="window"&&r.timeline===
i)}),this.#t=new pr(e,{connected:i=>this.#q(i),frame:i=>this.#K(i),watched:(i,r)=>r?this.#B({kind:"refused",timeline:"",
reason:r.title}):this.#n.watching(i),measured:i=>this.#G(i),disconnected:()=>this.#j(),statusChanged:()=>this.#C(),suspending:()=>this.#R(
(i,r)=>i.flush(r,!0))})}#e;#t;#i;#s;#n;#r;#o=new Or;#a={listLoaded:!1,caughtUp:!1,readOnly:!1,clockOffset:0,clockError:0};#d;#l;#c;#h=new Mr;#u;#f;#y=!1;#v=0;#p=0;static async open(e){
await ed();let t=await Gn.open(e).catch(r=>Promise.reject(Y(r,"STORE"))),i=new s(e,t);if(await t.take(()=>i.#D()).catch(
r=>t.fail(Y(r,"STORE"))),t.failed)throw t.failed;return i}get#m(){return this.#e.replica}get status(){let{status:e}=this.#t;
return{...e,...this.#a,caughtUp:this.#a.caughtUp&&e.phase==="online"}}get clockOffset(){return this.#m.clockOffset}get offline(){
return!this.#t.wanted}#g={submit:e=>this.#b((t,i)=>t.submit(i,e,{salted:!0})),submitTimed:e=>this.#g.submit(e),submitMerging:e=>this.#g.
submit(e),retry:(e,t)=>this.#b((i,r)=>i.retry(r,e,t)),discard:(e,t)=>this.#b((i,r)=>i.discard(r,e,t)),follow:(e,t,i="")=>this.#W(
()=>this.#r.apply([this.#r.priorities.follow(i,e,t)])),followAgain:async(e,t,i)=>this.#m.timeline(e)&&this.#g.follow(e,t,
i),load:(e,t)=>this.#b((i,r)=>i.load(r,e,t)),markRead:(e,t)=>this.#b((i,r)=>i.markRead(r,e,t)),markMainRead:(e,t)=>this.#b(
(i,r)=>i.markMainRead(r,e,t)),setFollowing:(e,t,i)=>this.#b((r,n)=>r.setFollowing(n,e,t,i)),setBlocked:(e,t)=>this.#b((i,r)=>i.
setBlocked(r,e,t)),markUnread:(e,t)=>this.#b((i,r)=>i.markUnread(r,e,t)),markTagRead:(e,t,i)=>this.#b((r,n)=>r.markTagRead(
n,e,t,i)),clear:e=>this.#b((t,i)=>t.clear(i,e)),hide:e=>this.#b((t,i)=>t.hide(i,e)),updateDialog:(e,t)=>this.#b((i,r)=>i.
updateDialog(r,e,t)),forget:e=>(this.#k(),this.#b((t,i)=>(this.#r.priorities.forget(e),t.forget(i,e)))),evict:e=>this.#e.
take(()=>{let t=i=>{for(let r of this.#s.handlers.keys())i.keepUnconsumed(r);return i.evict(this.#M(),e)};return this.#e.
disk.readOnly?this.#e.force(t):this.#S(t)}),usage:()=>this.#E(e=>e.usage()),watch:async(e,t,i="")=>{let r=this.#n.watch(
i,[e,t]);for(let n of r)this.#B({kind:"news",frame:{presence:n}})},search:e=>this.#t.search(e),call:(e,t)=>t&&this.#x?this.#_(
e):this.#O(e),setOnline:async e=>{if(!e)return this.#T(()=>this.#t.setOnline(!1));this.#t.setOnline(!0),this.#e.disk.readOnly&&
await this.#e.recover()},stats:async()=>this.#m.stats(),messages:(e,t)=>this.#E(()=>this.#m.messages(e,t)).then(i=>i.filter(
r=>this.#m.isMessage(r)).map(J)),logout:()=>this.close().then(()=>fi(this.options.store))};run(e,...t){return this.#u?this.#u.
then(()=>this.run(e,...t)):this.#g[e](...t)}observe(e,t,i){if(xd(e))return Xi(()=>this.#n.observe(e,t),i);if(e.of!=="syn\
ced")return this.#i.add(e,t);let r={resolve:t,reject:i??Tt};return this.#$(r).catch(r.reject),this.#o.add(r)}consume(e,t){
this.#s.handlers.set(e,t),this.#m.keepUnconsumed(e),this.#P(async()=>this.#H(this.#m.timelines().map(i=>i.id)))}leave(e){
this.#n.watch(e,[[],[]]),this.#P(()=>this.#r.apply(this.#r.priorities.leave(e)))}close(e=()=>this.#w()){return this.#u?this.#u.
then(()=>this.close(e)):(this.#P(async()=>this.#y=!0),this.#T(e))}abandon(){let e=this.#w();return this.#t.setOnline(!1),
e}#w(){return this.#e.take(async()=>this.#e.fail(xe())).catch(Es)}async#T(e){if(!this.#x)return e();let t=new Promise(i=>{
let r=setTimeout(i,gm);this.#R((n,o)=>(this.#f=()=>{clearTimeout(r),i()},n.flush(o,!0)))});return this.#u=t.then(e).finally(
()=>this.#u=this.#f=void 0),this.#u}get#x(){let{phase:e,receiptsOnScreen:t}=this.#t.status;return e==="online"&&!!t}#_(e){
return this.#e.take(async()=>{let t=await this.#m.flush(this.#M(),!1);return this.#d?.upgraded&&t.frames.push(e),this.#L(
t),{}})}#k(){return this.#U((e,t)=>e.flush(t,!1)).then(()=>this.#h.flush(),Es)}async#O(e){return this.#x&&await this.#k(),
this.#t.call(e).finally(()=>this.#z(e))}async#D(){await this.#r.load();let{readOnly:e}=this.#e.disk,{listLoaded:t}=this.#m.
progress();this.#t.begin(e),this.#A({listLoaded:t,readOnly:!!e,clockOffset:this.clockOffset}),this.#s.handlers.forEach((i,r)=>this.
consume(r,i)),this.#i.notify(()=>!0),this.#N(0)}#I(e){this.#N(void 0),this.#n.end(),this.#t.fail(e)}#q(e){return this.#n.
connected(e.upgraded),this.#U((t,i)=>(this.#d=e,e.upgraded?t.hello(i):t.connected(i))).then(()=>this.#h.flush(),Es)}#j(){
this.#l=void 0,this.#f?.(),this.#n.disconnected(),this.#A({caughtUp:!1}),this.#R((e,t)=>e.disconnected(t))}#C(){this.#i.
notify(e=>e.of==="status"),this.#o.review(this.#t.status,!1)}#A(e){let t=JSON.stringify(this.#a);JSON.stringify(Object.assign(
this.#a,e))!==t&&this.#C()}#G(e){this.#P(async()=>{await this.#S((i,r)=>i.setClockOffset(r,e.clockOffset));let{clockOffset:t}=this;
this.#A({clockOffset:t,clockError:e.clockError+Math.abs(e.clockOffset-t)})})}async#$(e){this.#t.hurry(),await this.#b((o,a)=>o.
receive(a,{dialogs_changed:{}}));let t=this.#t.status.phase!=="online";t&&await new Promise(o=>e.connected=o);let r=this.#m.
timelines().filter(o=>o.priority>k.Background&&!o.fromNow&&!o.left).filter(o=>!t||!o.listed&&o.id!==this.#m.inbox).map(o=>o.
id),n=await Jo(this.options.user,r,o=>this.#t.call(o));await this.#b((o,a)=>(e.begun=!0,o.receive(a,...n)))}async#V(e){if(this.#a.
listLoaded&&this.#a.caughtUp&&this.#d?.alive&&!this.#o.waiting)return;let{listLoaded:t,caughtUp:i,sent:r}=this.#m.progress();
t&&!this.#a.listLoaded&&this.#F(),this.#A({listLoaded:t,caughtUp:!!this.#d?.alive&&(i||this.#a.caughtUp)}),this.#o.review(
this.#t.status,i&&r),!(!e||!i||!this.#o.waiting||this.#m.awaitsConfirmation())&&this.#L(await this.#m.flush(this.#M(),!0),
!1)}#F(){let e=i=>this.#m.timeline(i)?.priority,t=()=>new Set(this.#n.shown.all);this.#P(()=>this.#r.apply(this.#r.priorities.
review(t(),e,this.#a.listLoaded)))}async#E(e){let t=()=>this.#e.take(async()=>{if(this.#y)throw xe();return this.#m.mayHaveExpired(
this.#M())&&await this.#S((i,r)=>i.tick(r)),e(this.#m)});return t().catch(i=>this.#e.disk.readOnly?t():Promise.reject(i))}#M(){
return this.#p=Math.max(this.#p,this.#v-Date.now()),this.#m.clockWasSetBack(this.#p),this.#v=Date.now()+this.#p}async#S(e){
this.#L(await e(this.#m,this.#M()))}#U(e){return this.#e.take(()=>this.#S(e))}#b(e){return this.#W(()=>this.#S(e))}#W(e){
let{disk:t}=this.#e;return this.#e.take(()=>t.readOnly?Promise.reject(t.readOnly):e())}#P(e){this.#e.take(e).catch(Es)}#R(e){
this.#U(e).catch(Es)}#z({update_dialogs:e,sync_dialogs:t,update_blocks:i,ack:r}){!e&&!t&&!i&&r?.reader!==this.options.user||
this.#R((n,o)=>n.receive(o,{dialogs_changed:{}}))}#K(e){if(this.#u&&!(e.confirmed??e.report_failed??e.done))return;if(this.#n.
received(e),this.#l&&this.#l.length<pm)return void this.#l.push(e);let t=this.#l=[e];this.#R((i,r)=>(this.#l===t&&(this.#l=
void 0),i.receive(r,...t)))}#L(e,t=!0){let{frames:i,events:r,changed:n,wake:o}=e;if(this.#N(o),this.#d?.alive)for(let d of i)
this.#n.sent(d);this.#h.send(this.#d,i,this.#e.queued),this.#m.awaitsConfirmation()||this.#f?.(),this.#i.take(e);for(let d of r)
this.#B(d);this.#H(n),this.#n.shown.all.size+this.#r.priorities.beneath.size>0&&this.#F(),(this.#d?.alive&&!this.#a.caughtUp||
this.#o.waiting)&&this.#P(()=>this.#V(t))}#N(e){if(clearTimeout(this.#c),e===void 0)return;let t=Math.min(Math.max(0,e-this.#M()),
2**31-1);this.#c=setTimeout(()=>this.#R((i,r)=>i.tick(r)),t)}#B(e){if(this.#e.disk.readOnly)return;this.#n.take(e);let{onEvent:t}=this.
options;t&&queueMicrotask(()=>t(yd(e)))}#H(e){if(!this.#e.disk.readOnly)for(let t of e)this.#s.wake(t,this.#m.timeline(t))}};
function Es(){}var $n=class s{#e;#t;#i=new cr;constructor(e,t){this.inbox="inbox/"+e,this.settings="settings/"+e,this.#e=e,this.#t=t}static async open(e){
tc(e);let t=i=>Vi.open({...e,offline:i});return new s(e.user,new gi(await t(e.offline),t,e.store))}async send(e,t){return Ds(
t),this.submit({...t,kind:"append",timeline:e})}async edit(e,t,i){return Ds(i),this.submit({...i,kind:"edit",timeline:e,
target:t})}async amend(e,t,i){return Ds(i),this.submit({...i,kind:"edit",timeline:e,targetId:t})}recall(e,t){return this.
submit({kind:"recall",timeline:e,target:t})}react(e,t,i){return this.#s("react",e,t,i)}unreact(e,t,i){return this.#s("un\
react",e,t,i)}async#s(e,t,i,r){return X("seq",i),Ne("key",r,64),this.send(t,{type:"reaction",tags:[`${e}/${i}/${r}`]})}leave(e){
return this.submit({kind:"leave",timeline:e})}set(e,t){return this.send(this.settings,{type:e,payload:t})}prepare(e){Zl(
e);let t=e.kind==="append"?new Date(Date.now()+this.#t.clockOffset).toISOString():"";return{...e,id:e.id||ni(),clientTime:e.
clientTime||t}}async submit(e){let t=this.prepare(e),i=t.replace||t.kind==="edit"&&t.merge===!1,r=t.merge||t.kind==="edi\
t"&&!i,n=r&&(t.payload??null)===null?void 0:Te(t.payload??""),o=fd(t);return t.kind==="append"&&!(he in o)&&this.#i.reset(
t.timeline),await this.#t.run("submit",{...t,payload:n,attributes:o,merge:r,replace:i}),t.id}retry(e,t){return this.#t.run(
"retry",e,t)}discard(e,t){return this.#t.run("discard",e,t)}async follow(e,t){Ze(e);let i=Object.values(k).includes(t)&&
e!==this.inbox;return v(i,"priority","must be 0 to 2, and not be given for the inbox"),this.#t.run("follow",e,t)}async load(e,t){
return ma(t),this.#t.run("load",e,t)}markRead(e,t){return this.#t.run("markRead",e,t)}markMainRead(e,t){return this.#t.run(
"markMainRead",e,t)}followThread(e,t){return this.#t.run("setFollowing",e,t,!0)}leaveThread(e,t){return this.#t.run("set\
Following",e,t,!1)}block(e){return this.#t.run("setBlocked",e,!0)}unblock(e){return this.#t.run("setBlocked",e,!1)}markTagRead(e,t,i){
return this.#t.run("markTagRead",e,t,i)}markUnread(e,t){return this.#t.run("markUnread",e,t)}async updateDialog(e,t){return Cs(
t),this.#t.run("updateDialog",e,{...t,attributes:{...t.attributes}})}mute(e,t){return this.#n(e,{muted:t})}muteUntil(e,t){
return this.#n(e,{muted:t!==0,mutedUntilMillis:t})}setNotificationLevel(e,t,i=0){let r=t!=="everything";return this.#n(e,
{muted:r,notificationLevel:t,mutedUntilMillis:i})}pin(e,t){return this.#n(e,{pinned:t})}setMarkedUnread(e,t){return this.#n(
e,{markedUnread:t})}setDialogAttributes(e,t){return this.#n(e,{attributes:t})}async#n(e,t){return Cs(t,Object.keys(t)),this.
updateDialog(e,t)}clear(e){return this.#t.run("clear",e)}hide(e){return this.#t.run("hide",e)}forget(e){return this.#t.run(
"forget",e)}async evict(e){return Ze(e),this.#t.run("evict",e)}usage(){return this.#t.run("usage")}async watch(e,t){return Hn(
e,t),this.#t.run("watch",[...e],[...t])}async call(e){return Bo(e),this.#t.run("call",e)}async search(e){return Bo({search:e}),
this.#t.run("search",e)}async setTyping(e,t){Ze(e),v(typeof t=="boolean","typing","must be true or false");let i=this.#i.
next(e,t);i&&await this.signal(e,i).catch(r=>{if(this.#i.reset(e),r.reason!=="OFFLINE")throw r})}async signal(e,t,i=""){
Ds({type:t,payload:i});let r={timelines:[e],sender:this.#e,type:t,payload:Te(i)};dd(e,t,r.payload),await this.#t.run("ca\
ll",{signal:r},!0)}setOnline(e){return this.#t.run("setOnline",e)}async sync(e={}){return sc(e),Pd(this.#t,e)}async suspend(){
return this.#t.suspend()}async resume(){return this.#t.resume()}stats(){return this.#t.run("stats")}async messages(e,t){
return t!==void 0&&ma(t),this.#t.run("messages",e,t)}status(e){return this.#t.observe({of:"status"},e)}outbox(e){return this.#t.
observe({of:"outbox"},e)}timelines(e){return this.#t.observe({of:"timelines"},e)}threads(e){return this.timelines(t=>e(t.
flatMap(i=>i.unreadThreads??[]).sort((i,r)=>r.activityMillis-i.activityMillis)))}blocks(e){return this.#t.observe({of:"b\
locks"},e)}totals(e){return this.#t.observe({of:"timelines",totals:!0},t=>e(t))}window(e,t,i,r){return X("last",t),X("co\
unt",i),this.view(e,{last:t,count:i},r)}view(e,t,i){ec(t);let r={...t,of:"window",timeline:e,last:t.last??0};return this.#t.
observe(r,i)}presence(e,t,i){return Xi(()=>(Hn(e,[]),this.#t.observe({of:"presence",users:[...e]},t,i)),i)}typing(e,t,i){
return this.#r("typing",e,t,i)}receipts(e,t,i){let r=0,n=o=>(r++===0||o)&&t(o??{});return this.#r("receipts",e,n,i)}show(e,t){
return this.#r("shown",e,()=>{},t)}#r(e,t,i,r){return Xi(()=>(Hn([],[t]),v(t!==this.inbox,"timeline","must not be the in\
box"),this.#t.observe({of:e,timeline:t},i,r)),r)}consume(e,t){this.#t.consume(e,t)}close(){return this.#t.close()}logout(){
return this.#t.run("logout")}};function Vn(s){return new Promise(e=>s.aborted?e(0):s.addEventListener("abort",e))}var zn=class{constructor(e,t,i,r){this.
name=e;this.fenced=t;this.ended=i;this.hold=r;this.#n=e+`
fenced`,this.#r=e+`
term `;let n={signal:i};i.addEventListener("abort",()=>this.#e.abort()),globalThis.document?.addEventListener("freeze",()=>this.#o(
!0),n),globalThis.document?.addEventListener("resume",()=>this.#o(!1),n),globalThis.addEventListener?.("pagehide",o=>o.persisted&&
this.#o(!0),n),globalThis.addEventListener?.("pageshow",()=>this.#o(!1),n)}#e=new AbortController;#t=!1;#i=!1;#s=Promise.
resolve();#n;#r;run(){let e=()=>this.#a().finally(()=>this.#s);return this.fenced?navigator.locks.request(this.#n,{mode:"\
shared"},e):e()}async takeOver(e){let{held:t=[]}=await navigator.locks.query(),i=t.find(n=>n.name===this.name)?.clientId;
!(this.fenced&&t.some(n=>n.name===this.#n&&n.clientId===i))||this.#t||!e()||(this.#i=!0,this.#e.abort())}#o(e){e!==this.#t&&
(this.#t=e,this.#e.abort())}async#a(){for(;!this.ended.aborted;){let e=this.#e=new AbortController,t=this.#i?{steal:!0}:
{signal:e.signal};this.#i=!1;try{this.#t?await Vn(e.signal):await navigator.locks.request(this.name,t,()=>this.#d(e))}catch(i){
if(i.name!=="AbortError")throw i}finally{e.abort()}}}async#d(e){if(e.signal.aborted)return;let t=ni(),i=navigator.locks.
request(this.#r+t,async()=>{let{held:r=[]}=await navigator.locks.query(),o=r.filter(a=>a.name.startsWith(this.#r)).map(a=>a.
name.slice(this.#r.length)).filter(a=>a!==t);e.signal.aborted||await this.hold({id:t,rivals:o,over:e.signal,end:()=>e.abort()})});
this.#s=Promise.allSettled([this.#s,i]),await Promise.race([Vn(e.signal),i]),this.fenced&&this.#t||await i}};var bm=5e3,Kn=class{constructor(e,t){this.host=e;this.term=t}#e=new Map;#t=[];#i;#s=Promise.resolve();async run(){let{id:e,
over:t}=this.term,i;this.#r();try{i=await this.host.openStore();let o=d=>this.#n({is:"event",from:e,event:d}),a=this.#i=
await Vi.open({...this.host.options,store:i,onEvent:o});a.observe({of:"status"},({phase:d,error:l})=>{d==="failed"&&l.reason!==
"CLOSED"&&this.#o(l)}),this.host.consumers.forEach((d,l)=>a.consume(l,d)),this.#r()}catch(o){this.#o(at(o))}await Vn(t),
this.host.say({is:"resigned",from:e}),await this.#i?.abandon(),i?.close?.();let r=new AbortController,n=setTimeout(()=>r.
abort(),bm);await Promise.allSettled(this.#t.map(o=>this.#c(o,r.signal,()=>{}))),clearTimeout(n)}async close(e){this.#i?
await this.#i.close(async()=>e()):e()}consume(e,t){this.#i?.consume(e,t)}hear(e){if(!(this.term.over.aborted||e.to&&e.to!==
this.term.id))switch(e.is){case"who":return this.#r(e.from);case"resigned":return this.#r();case"request":return this.#a(
e.from,e.id,e.request);case"unsubscribe":return this.#e.get(e.from)?.observations.get(e.id)?.(),void this.#e.get(e.from)?.
observations.delete(e.id)}}#n(e){this.term.over.aborted||this.host.say(e)}#r(e){let t=this.#i;this.#n({is:t?"holder":"op\
ening",from:this.term.id,to:e,live:!0,offline:t?.offline})}#o(e){this.term.over.aborted||(this.#t=[...this.#e.keys()].filter(
t=>t!==this.host.id),this.#n({is:"failed",from:this.term.id,error:e}))}#a(e,t,i){let r=this.#i,n=this.#l(e),o=this.term.
id,a=p=>this.#n({is:"result",from:o,to:e,id:t,result:p}),d=p=>this.#n({is:"result",from:o,to:e,id:t,error:at(p)});if("qu\
ery"in i){let p=T=>this.#d(T,a),y=i.query.of==="status"?p:a;return void n.observations.set(t,r.observe(i.query,y,d))}let{
command:l,args:c}=i;l==="setOnline"&&this.#n({is:"online",from:o,online:!!c[0]});let h=l==="watch"||l==="follow"||l==="f\
ollowAgain";r.run(l,...h?[...c,e]:c).then(a,d).then(()=>l==="logout"&&this.#o(at(xe())))}#d(e,t){let i=async()=>{e.phase===
"stopped"&&await this.#i.options.store.scan("","").catch(()=>{})};this.#s=this.#s.then(i).then(()=>t(e))}#l(e){let t=this.#e.
get(e);if(t)return t;let i={observations:new Map};this.#e.set(e,i);let r=()=>{this.#e.delete(e),i.observations.forEach(n=>n()),
this.#i.leave(e)};return this.#c(e,this.term.over,r).catch(()=>{}),i}#c(e,t,i){return navigator.locks.request(`${this.host.
name}/${e}`,{signal:t},i)}};var ba="records",ac=0,dc=s=>[s];async function va(s,e){let t=new ya(s,e);return await t.open(),{async scan(i,r){if(r<i)return[];let n=IDBKeyRange.bound(
i,r),[o,a]=await t.transact("readonly",l=>[l.getAllKeys(n),l.getAll(n)]),d=a.result;return o.result.map((l,c)=>[l,d[c]])},
commit:i=>t.transact("readwrite",r=>{for(let[n,o]of i.deletes)n<=o&&r.delete(IDBKeyRange.bound(n,o));for(let[n,o]of i.puts)
r.put(o,n)}),close:()=>t.end()}}var pa=()=>new M("STORE","the browser has cleared the local store"),ym=["InvalidStateErr\
or","AbortError","UnknownError"],ya=class{constructor(e,t){this.name=e;this.term=t}#e;#t;#i;#s;async open(){try{if(this.#t=
await this.#r(),!this.term)return;let{rivals:e}=this.term;await this.#o("readwrite",t=>{t.delete(IDBKeyRange.lowerBound(
[]));for(let i of e)t.put("",dc(i))})}catch(e){throw this.end(Y(e,"STORE"))}}end(e=new M("STORE","the local store is clo\
sed")){return this.#e?.close(),this.#s??=e}transact(e,t){return this.#o(e,t).catch(async i=>{if(this.#s||!ym.includes(i?.
name))throw i;return await(this.#i??=this.#n().finally(()=>this.#i=void 0)),this.#o(e,t)}).catch(i=>Promise.reject(this.#s??
Y(i,"STORE")))}async#n(){this.#e.close(),await this.#r()!==this.#t&&this.end(pa())}async#r(){let e=pe(globalThis.indexedDB,
"IndexedDB","pass a store of your own").open(this.name,1),t=await new Promise((i,r)=>{e.onupgradeneeded=()=>{if(!this.#e)
return void e.result.createObjectStore(ba).put(Math.random(),ac);this.end(pa()),e.transaction.abort()},e.onsuccess=()=>i(
e.result),e.onerror=()=>r(e.error?.name==="VersionError"?this.end(or()):e.error)});t.onversionchange=({newVersion:i})=>this.
end(i===null?pa():or());try{return(await ga(t,"readonly",i=>i.get(ac))).result}finally{this.#e=t,this.#s&&t.close()}}async#o(e,t){
let{term:i}=this;if(this.#s||i?.over.aborted)throw this.end();if(!i)return ga(this.#e,e,t);let r=dc(i.id),n;try{let o=await ga(
this.#e,e,a=>(e==="readonly"?n=a.count(r):(a.add("",r),a.delete(r)),t(a)));if(!n?.result)return o}catch(o){if(o.name!=="\
ConstraintError")throw o}throw i.end(),this.end()}};function ga(s,e,t){return new Promise((i,r)=>{let n=s.transaction(ba,
e,{durability:"strict"});n.onabort=()=>r(n.error??"the transaction was aborted");try{let o=t(n.objectStore(ba));n.oncomplete=
()=>i(o),n.commit?.()}catch(o){r(o),n.abort()}})}async function xa(s){pe(globalThis.navigator?.locks,"navigator.locks","use Device.open"),pe(globalThis.BroadcastChannel,
"BroadcastChannel","use Device.open"),ic(s);let e=async i=>{let r=new ka({...s,offline:i});return await r.opened,r},t=new gi(
await e(s.offline),e);return vm(t,cc(s)),new $n(s.user,t)}var cc=({name:s,user:e,device:t})=>s??`tidemark/${e}#${t}`;function vm(s,e){
let t;s.suspending=()=>{t??=new BroadcastChannel(e),t.onmessage=({data:i})=>i.is==="failed"&&s.close()},s.observe({of:"s\
tatus"},({suspended:i})=>{i||(t?.close(),t=void 0)})}var lc=1e3,wm=2,wa=6,ka=class{constructor(e){this.options=e;this.#e=
ni();this.#s=new AbortController;this.#r=new Map;this.#o=new Map;this.#d=0;this.#h=0;this.#u=!1;this.#f=Date.now();this.
status=mi;this.#y=new pi;this.#t=cc(e),this.offline=!!e.offline,this.#i=new BroadcastChannel(this.#t);let{signal:t}=this.#s;
this.#a=new zn(this.#t,!e.store,t,i=>this.#I(i)),this.#n=navigator.locks.request(`${this.#t}/${this.#e}`,()=>{this.#i.onmessage=
({data:r})=>this.#T(r),this.#w({is:"who",from:this.#e});let i=setInterval(()=>this.#q(),lc);return this.#a.run().finally(
()=>clearInterval(i))}).catch(i=>this.#O(Y(i,"STORE"))),this.observe({of:"status"},i=>this.status=i),this.opened=this.run(
"stats").then(()=>this.run("stats"))}#e;#t;#i;#s;#n;#r;#o;#a;#d;#l;#c;#h;#u;#f;#y;get clockOffset(){return this.status.clockOffset}run(e,...t){
return e==="logout"&&this.#s.signal.aborted?this.#p():(e==="setOnline"&&(this.offline=!t[0]),this.#v(e,t).then(i=>(this.#y.
note(e,t),i)))}#v(e,t){return new Promise((i,r)=>{this.#s.signal.throwIfAborted(),this.#m({request:{command:e,args:structuredClone(
t)},resolve:i,reject:r})})}observe(e,t,i){let r=this.#m({request:{query:e},resolve:t,reject:i??Tt});return this.#s.signal.
aborted?this.#D(r):this.#u&&e.of==="status"&&queueMicrotask(()=>this.#k(r,this.status)),()=>{this.#r.delete(r),this.#l&&
this.#w({is:"unsubscribe",from:this.#e,to:this.#l,id:r})}}consume(e,t){this.#o.set(e,t),this.#c?.consume(e,t)}async close(){
this.#l&&await this.run("markRead","",0).catch(()=>{});let e=()=>this.#O(xe());this.#c?await this.#c.close(e):e(),await this.#n}async#p(){
await this.#n,await navigator.locks.request(this.#t,{ifAvailable:!0},async e=>{if(!e)throw xe();let t=await(this.options.
store??va)(this.#t);await fi(t).finally(()=>t.close?.())})}#m(e){let t=++this.#d;return this.#r.set(t,e),this.#l&&this.#g(
t,e),t}#g(e,{request:t}){this.#w({is:"request",from:this.#e,to:this.#l,id:e,request:t})}#w(e){this.#s.signal.aborted||((!e.
to||e.to!==this.#e&&e.to!==this.#c?.term.id)&&this.#i.postMessage(e),queueMicrotask(()=>this.#T(e)))}#T(e){if(!this.#s.signal.
aborted&&(this.#c?.hear(e),!(e.to&&e.to!==this.#e)))switch((e.is==="opening"||e.is==="holder"||e.is==="result")&&this.#j(
e.from),e.is){case"holder":return this.#l||(this.offline=!!e.offline),this.#x(e.from);case"result":return e.from===this.#l?
this.#k(e.id,e.result,e.error):void 0;case"online":return void(this.offline=!e.online);case"event":return this.options.onEvent?.(
e.event);case"failed":return this.#O(new M(e.error.reason,e.error.message))}}#x(e){if(e===this.#l)return;let t=!!this.#l;
this.#l=e,this.#u=!1;let i=[...this.#r];this.#y.repeat(this),this.#_(e,t,i),this.offline&&this.#m({request:{command:"set\
Online",args:[!1]},resolve(){}})}#_(e,t=!0,i=[...this.#r]){for(let[r,n]of i)n.repeated=t,t&&"query"in n.request&&this.#w(
{is:"unsubscribe",from:this.#e,to:e,id:r}),this.#g(r,n)}#k(e,t,i){let r=this.#r.get(e);r&&(i||"command"in r.request)&&this.#r.
delete(e),!i||r?.repeated&&i.reason==="MESSAGE_ID_CONFLICT"?r?.resolve(t):r?.reject?.(new M(i.reason,i.message))}#O(e){if(!this.#s.
signal.aborted){this.#s.abort(e),this.#i.close();for(let t of this.#r.keys())this.#D(t)}}#D(e){let{request:t,reject:i}=this.#r.
get(e),r=this.#s.signal.reason,n={...this.status,phase:"failed",caughtUp:!1,error:at(r)};"query"in t&&t.query.of==="stat\
us"&&queueMicrotask(()=>this.#k(e,n)),("command"in t||t.query.of==="synced")&&i?.(r)}async#I(e){let t={...this.options,offline:this.
offline},i=this.#t,r=()=>t.store?.(i)??va(i,e),n={id:this.#e,name:i,options:t,consumers:this.#o,openStore:r,say:this.#w.
bind(this)};this.#c=new Kn(n,e),await this.#c.run()}#q(){if(this.#s.signal.aborted)return;let e=Date.now()-this.#f>wa*lc;
if(this.#f=Date.now(),e&&this.#l&&this.#l!==this.#c?.term.id&&this.#_(this.#l),++this.#h%wm===0&&this.#w({is:"who",from:this.#e}),
!(this.#h<wa)){if(!this.#u){this.#u=!0;let t=at(z("the tab that holds the store does not answer"));this.#C({...this.status,
phase:"connecting",caughtUp:!1,error:t})}this.#a.takeOver(()=>this.#h>=wa).catch(()=>{})}}#j(e){this.#h=0,!(e!==this.#l||
!this.#u)&&(this.#u=!1,this.#_(e))}#C(e){for(let[t,{request:i}]of this.#r)"query"in i&&i.query.of==="status"&&queueMicrotask(
()=>this.#k(t,e))}};var jt=(s,e)=>({cause:s,text:e,retry:!1}),qt=(s,e)=>({cause:s,text:e,retry:!0}),Ta=jt("gone","The message or the convers\
ation no longer exists."),uc=qt("unreachable","The server could not be reached."),hc=qt("storage","This device has no ro\
om to store it."),mc=jt("storage","The data on this device cannot be read."),_a=jt("signed-out","You are signed out."),km=new Map(
Object.entries({PERMISSION_DENIED:jt("not-allowed","You are not allowed to do this here."),REFUSED:qt("refused","This wa\
s not accepted."),INVALID_ARGUMENT:jt("invalid","This is too large, or not allowed in this form."),REDACTED:Ta,MESSAGE_NOT_FOUND:Ta,
TIMELINE_NOT_FOUND:Ta,GAVE_UP:uc,OFFLINE:uc,STORE:hc,READ_ONLY:hc,CORRUPT:mc,NEWER:mc,UNAUTHENTICATED:_a,CREDENTIALS_ENDED:_a,
SIGNED_OUT:_a,[ct]:qt("conflict","The message was changed meanwhile."),[V]:jt("lost","The server has lost the message th\
at this refers to."),[me]:qt("inherited","This device was restored from a backup, in which this was not yet sent."),[Oe]:qt(
"outdated","A newer change has overtaken this."),[Qe]:qt("participants-changed","The server was restored, and the member\
s may have changed.")}));function Ft({reason:s,detail:e},t){let i=km.get(s)??qt("other","Something went wrong.");return s===
"REFUSED"&&e?{...i,text:e}:s!=="PERMISSION_DENIED"?i:t?.left?jt("left","You are no longer in this conversation."):t?.role===
"reader"?jt("read-only","You can only read this conversation."):t?.direct?{...i,text:"This cannot be delivered."}:i}function Jn(s){let e=s.shift(),t=(e.hello?21e3:16e4)-JSON.stringify(e).length,i=[];for(;s.length>0&&i.length<60;){let{history:r,
...n}=s[0];if(t-=JSON.stringify(s[0]).length+1,t<0||n.report||r&&(!e.hello||i.length>0))break;s.shift(),r&&(e={...e,history:r}),
e.report&&e.id===void 0?e={...e,id:"0",...n}:i.push(n)}return JSON.stringify(i.length>0?{...e,frames:i}:e)}function Ls({
frames:s,...e}){return s?.length?s.flatMap(Ls):[e]}var Ma="tidemark.v1.json",fc="tidemark.v2.json",xm="tidemark.credit";function Oa(s,e=pe(globalThis.WebSocket,"WebSocket",
"pass one")){let t=e===globalThis.WebSocket||"protocol"in Object(e.prototype),i=t?[fc,Ma,xm]:Ma,r=n=>{try{return new e(n,
i)}catch(o){if(!t)throw o;return new e(n,Ma)}};return hr(s,(n,o)=>Tm(r(n.replace(/^http/,"ws")+"/v1/connect"),o))}function Tm(s,e){
let t=[],i=!1,r,n=()=>{for(;t.length>0;)s.send(r?Jn(t):JSON.stringify(t.shift()))},o=d=>e.closed(d),a=async()=>{s.protocol===
fc&&(r=yi.get(t[0]?.hello??{})),r&&(t[0]={...t[0],hello:{...t[0].hello,announce_large:!0}},await r()),i=!0,n()};return s.
addEventListener("open",()=>{a().catch(o)}),s.addEventListener("message",({data:d})=>{try{for(let l of Ls(JSON.parse(String(
d))))l.checkpoint?s.send(JSON.stringify({checkpoint:l.checkpoint})):e.frame(l)}catch(l){o(l)}}),s.addEventListener("erro\
r",()=>o(z("the WebSocket has failed"))),s.addEventListener("close",()=>o(z("the WebSocket was closed"))),{send(d){t.push(
d),i&&(r?t.length===1&&Promise.resolve().then(n).catch(o):n())},close:()=>s.close()}}var _m=16384,Mm=3e4,Sa=({token:s})=>s?{Authorization:"Bearer "+s}:{};function Is(s,e,t,i){let r={...Sa(e),"Content-Type":"\
application/x-ndjson"};return fetch(s,{method:"POST",headers:r,body:t,credentials:"include",...i})}function Qn(s,e,t){return new Promise(
(i,r)=>{let n=Date.now(),o=setTimeout(()=>{s.ranOut(),r(z("the gateway is silent"))},s.allows(Mm,e));t.then(i,r).then(()=>{
clearTimeout(o),s.waited(Date.now()-n)})})}var Pa=s=>!!s.headers.get("Content-Type")?.startsWith("application/problem+js\
on");function pc(s){if(s.closed.aborted)throw z();let e={stop:new AbortController,heard:Date.now(),tell:s.tell};return s.
streams.add(e),e.stop.signal.addEventListener("abort",()=>s.streams.delete(e)),e}function Yn(s){for(let e of s.streams)e.
stop.abort()}function gc({following:s},{subscribe:e,unsubscribe:t}){for(let i of e?.timelines??[])s.set(i.timeline,i);t&&
s.delete(t)}function bc({following:s},{messages:e,head:t,trimmed:i,caught_up:r,ended:n}){s.delete(n?.metadata?.timeline??
"");let o=e?.messages?.at(-1),a=o??t??i??r,d=s.get(a?.timeline??"");if(!d||r&&!d.newest)return;let l=u(a)-(i?1:0);s.set(
d.timeline,{timeline:d.timeline,after_seq_id:String(l),digest:o?.digest})}async function qs(s){if(Pa(s))return s.json();
throw Xn(s)}var Xn=s=>z(`the gateway's address has answered with status ${s.status}`);async function Zn(s,e,t){let{signal:i}=e.
stop,r=s.body.getReader(),n=new TextDecoder;try{for(let o="";!i.aborted;){let{done:a,value:d}=await r.read();if(a)throw z(
"the event stream has ended");e.heard=Date.now();let l=(o+n.decode(d,{stream:!0})).split(`

`);o=l.pop();for(let c of l){let[,h,p]=/(?:^|\n)event: (\w+)\ndata: ([^\n]*)/.exec(c)??[];h&&!i.aborted&&t(h,JSON.parse(
p))}o.includes("data: ")&&!i.aborted&&e.tell({coming_bytes:_m})}}catch(o){if(!i.aborted)throw o}}var Om=256,js={},eo=class{constructor(e){this.line=e}#e=new Map;#t=0;#i;#s=!1;async open(e){let{line:t}=this;Yn(t);let i=pc(
t),{signal:r}=i.stop;r.addEventListener("abort",()=>this.#a());let n=[{hello:t.hello}];for(let p=[...t.following.values()];p.
length>0;)n.push({subscribe:{timelines:p.splice(0,Om)}});Object.keys(t.watch).length>0&&n.push({watch:t.watch});let[o,a]=await this.#r(
"/v1/events",n.concat(e??[]),r);if(!o.ok)return{goodbye:await qs(o)};Zn(o,i,(p,y)=>{p==="stream"?this.#i=y.id:p==="frame"&&
this.#o(y,i)}).catch(t.fail);let l=await a,c=l.at(e?-1:0),h=l.find(p=>p.problem)?.problem;if(h)throw z(`the stream could\
 not be resumed: ${h.title}: ${h.detail}`);return this.#s&&!e?.sync_dialogs&&t.tell({dialogs_changed:{}}),c}async reopen(e){
let t=await this.open(e);return t.goodbye&&this.line.tell(t),t}async change(e){let{line:t}=this;gc(t,e);let i=await this.#n(
e);return e.renew&&!i.problem&&(t.hello={...t.hello,token:e.renew}),i===js&&(i=await this.reopen(e.watch&&e),i.welcome&&
!e.renew&&(i={done:{}})),i.done&&(t.watch=e.watch??t.watch),i.problem&&e.subscribe?.timelines?.forEach(r=>t.following.delete(
r.timeline)),i}async call(e){let{sync_dialogs:t,update_dialogs:i,ack:r}=e;if(this.#s||=!!t,!this.#s||!(t||i||r&&r.reader===
this.line.hello.user))return;let n=await this.#n(e);return n!==js?n:t&&this.reopen(e)}async#n(e){if(!this.#i)return js;let[
t,i]=await this.#r("/v1/frames?stream="+this.#i,[e],this.line.closed);return await t.arrayBuffer(),t.ok?(await i)[0]:js}async#r(e,t,i){
let r=t.map(d=>({...d,id:String(++this.#t)})),n=r.map(({id:d})=>new Promise(l=>this.#e.set(d,l))),o=r.map(d=>JSON.stringify(
d)).join(`
`);return[await Is(this.line.gateway+e,this.line.hello,o,{signal:i}),Promise.all(n)]}#o(e,t){let i=this.#e.get(e.id??"");
i?(this.#e.delete(e.id),i(e)):e.goodbye?.title==="RENEWAL"?(t.stop.abort(),this.line.reopenSoon()):(bc(this.line,e),this.
line.tell(e))}#a(){this.#i=void 0,this.#e.forEach(e=>e(js)),this.#e.clear()}};var yc={append:"TimelineService/Append",ack:"TimelineService/Ack",sync:"TimelineService/Sync",revise:"TimelineService/Re\
vise",read:"TimelineService/Read",verify:"TimelineService/Verify",list_cursors:"TimelineService/ListCursors",signal:"Ses\
sionService/Signal",set_participants:"TimelineService/SetParticipants",list_participants:"TimelineService/ListParticipan\
ts",sync_dialogs:"TimelineService/SyncDialogs",update_dialogs:"TimelineService/UpdateDialogs",list_dialogs:"TimelineServ\
ice/ListDialogs",count_tags:"TimelineService/CountTags",list_threads:"TimelineService/ListThreads",list_blocks:"Timeline\
Service/ListBlocks",update_blocks:"TimelineService/UpdateBlocks",search:"SearchService/Search"};async function vc(s,e,t,i){
let r=Object.keys(yc).find(d=>e[d]);if(!r)return[{problem:{title:"INVALID_ARGUMENT",status:400,detail:"frame has no requ\
est"}},null];let n=await fetch(`${s}/tidemark.v1.${yc[r]}`,{method:"POST",headers:{...t,"Content-Type":"application/json"},
body:JSON.stringify(e[r]),credentials:"include",signal:i}),o=await n.json().catch(()=>Promise.reject(Xn(n))),a=r==="sign\
al"?"signalled":r;return[n.ok?{[a]:o}:{problem:Sm(n,o)},n.headers.get("Date")]}function Sm(s,{message:e,details:t}){let i=t?.
find(d=>d.type==="google.rpc.ErrorInfo");if(!i)throw Xn(s);let r=d=>new TextDecoder().decode(d),n=Zi(i.value),o=to(n,3).
map(d=>[r(to(d,1)[0]),r(to(d,2)[0])]),a=s.headers.get("Retry-After");return{title:r(to(n,1)[0]),status:s.status,detail:e,
metadata:Object.fromEntries(o),retry_after_millis:a?1e3*Number(a):void 0}}function to(s,e){let t=[],i=0,r=()=>{let n=s[i++]??
0;return n<128?n:n-128+128*r()};for(;i<s.length;){let[n,o]=[r(),r()];n>>>3===e&&t.push(s.subarray(i,i+o)),i+=o}return t}var Pm=8192,io=class{constructor(e,t,i,r){this.gateway=e;this.listener=t;this.patience=i;this.downgrade=r}#e=new AbortController;#t=[];#i={};#s="";#n=!1;#r;#o;get pongTime(){
return this.#o?.pongTime}get clockStep(){return this.#o?.clockStep}send(e){if(this.#o)return this.#o.send(e);if(e.hello)
return void this.#a(e).catch(t=>this.listener.closed(t));this.#t.push(e),this.#c()}close(){this.#e.abort(),this.#o?.close()}async#a(e){
this.#i=e.hello;let t=yi.get(this.#i),i=t&&await this.#d(e);if(this.#e.signal.aborted)return;if(!i)return this.#o=this.downgrade.
now(),this.#o.send(e);if(!i.ok)return this.listener.frame({goodbye:await qs(i)});let r=Promise.resolve(),n=(a,d)=>{if(a===
"stream"&&(this.#s=`${this.gateway}/v1/frames?stream=${d.id}`),a!=="frame")return;let l=Ls(d);l.some(c=>c.welcome&&c.id===
e.id)&&(r=r.then(t)),r=r.then(()=>l.forEach(c=>this.#l(c))).catch(c=>this.listener.closed(c))},o=a=>n("frame",a);await Zn(
i,{stop:this.#e,heard:0,tell:o},n).finally(()=>r)}async#d(e){let t=this.gateway+"/v1/session/events?credit",i={signal:this.#e.
signal},r=await Is(t,this.#i,JSON.stringify(e),i).catch(()=>{});if(!r||r.ok||Pa(r)&&![404,405].includes(r.status))return r;
await r.arrayBuffer()}#l(e){if(e.checkpoint)return this.send({checkpoint:e.checkpoint});if(e.goodbye?.title==="RENEWAL")
return this.listener.closed(new tt);this.#r&&e.id===this.#r.id&&(e.welcome&&(this.#i={...this.#i,token:this.#r.renew}),this.#r=
void 0,this.#c()),this.listener.frame(e)}#c(){if(this.#n)return;this.#n=!0;let e=async()=>{for(;this.#t.length>0&&!this.#r&&
!this.#e.signal.aborted;)await this.#h();this.#n=!1};Promise.resolve().then(e).catch(t=>this.listener.closed(t))}async#h(){
let e=[...this.#t],t=Jn(this.#t);e.length-=this.#t.length,this.#r=e.find(a=>a.renew);let i={signal:this.#e.signal,keepalive:!!e[0].
report&&t.length<=Pm},r=await Qn(this.patience,t.length,Is(this.#s,this.#i,t,i));if(r.ok)return;let n=await qs(r),o={title:Rt,
status:409,retry_after_millis:1e3};for(let{id:a,append:d,accept_echo:l}of[...e,...this.#t])d&&l&&this.listener.frame({id:a,
problem:o});if(q(n))return this.listener.frame({goodbye:n});throw this.downgrade.next(),new tt}};function Da(s){let e=!1,t=new bi;return hr(s,(i,r)=>{let n=()=>new Ra(i,r,t);return e?(e=!1,n()):new io(i,r,t,{now:n,next:()=>e=
!0})})}var wc=9e4,Ra=class{constructor(e,t,i){this.listener=t;this.patience=i;this.pongTime=15e3;this.clockStep=1e3;this.#e=
new AbortController;this.#s=Promise.resolve();this.#n=!1;this.#r=wc;this.#t={gateway:e,closed:this.#e.signal,hello:{},watch:{},
following:new Map,streams:new Set,tell:r=>t.frame(r),fail:r=>t.closed(r),reopenSoon:()=>this.#a()},this.#i=new eo(this.#t)}#e;#t;#i;#s;#n;#r;send(e){
let t=r=>r.problem?.status===401&&!e.renew,i=r=>this.listener.frame(t(r)?{goodbye:r.problem}:{...r,id:e.id});e.ping?this.#h().
then(i,this.#t.fail):this.#o(async()=>i(await this.#d(e)),JSON.stringify(e).length)}close(){this.#e.abort(),Yn(this.#t)}#o(e,t=0){
this.#s=this.#s.then(async()=>{this.#e.signal.aborted||await Qn(this.patience,t,e()).catch(this.#t.fail)})}#a(){this.#n||
(this.#n=!0,this.#o(()=>(this.#n=!1,this.#i.reopen())))}async#d(e){let{hello:t,subscribe:i,unsubscribe:r,watch:n,renew:o}=e;
return t?this.#l(t):i||r||n||o?this.#i.change(e):await this.#i.call(e)??(await this.#c(e))[0]}async#l(e){this.#t.hello=e;
let t=await this.#i.open();return this.#r=Math.max(wc,3*(t.welcome?.heartbeat_millis??0)),t}#c(e){return vc(this.#t.gateway,
e,Sa(this.#t.hello),this.#e.signal)}async#h(){[...this.#t.streams].some(n=>Date.now()-n.heard>this.#r)&&this.#a();let e=this.#t.
hello.user,[{problem:t},i]=await this.#c({list_cursors:{reader:e,timelines:["inbox/"+e]}});if(t?.status===401)return{problem:t};
let r=String(Date.parse(i??"")||0);return{pong:{cluster_available:(t?.status??0)<500,clock_millis:r}}}};async function Fs(s,e,t){let i=t?{Authorization:"Bearer "+t}:void 0,r=e&&{method:"POST",headers:i,body:JSON.stringify(e),
signal:AbortSignal.timeout(2e4)},n=await fetch("api/"+s,r).catch(()=>{});if(n?.ok)return n.json();if(n?.status===401)throw new ot(
"This device was signed out. Wipe it, and sign in again.");if(!(n&&n.status<500&&n.headers.get("Content-Type")?.startsWith(
"text/plain")))throw new Error("The server cannot be reached. Try again later.");let a=(await n.text()).trim();throw new Error(
`${a.charAt(0).toUpperCase()}${a.slice(1)}.`)}var kc=async()=>(await Fs("gateways")).map(s=>s.startsWith("/")?location.origin+
s:s),xc=()=>Fs("search-server"),so=(s,e)=>Fs("sign-in",{user:s,device:e}),Us=class{constructor(e){this.session=e}session;token=()=>Fs(
"token",{},this.session);async signOut(e){await this.#e("sign-out",{device:e}).catch(t=>{if(!(t instanceof ot))throw t})}create(e){
return this.#e("conversations",e)}openGroups(){return this.#e("open-groups",{})}join(e){return this.#e("join",{conversation:e})}leave(e){
return this.#e("leave",{conversation:e})}add(e,t){return this.#e("members",{conversation:e,members:t})}remove(e,t){return this.#e(
"remove",{conversation:e,user:t})}rename(e,t){return this.#e("rename",{conversation:e,title:t})}setTimer(e,t){return this.#e(
"timer",{conversation:e,seconds:t})}setPermissions(e,t){return this.#e("permissions",{conversation:e,...t})}ask(e,t){return this.#e(
"ask",{conversation:e,seq_id:t})}pushKey(){return this.#e("push-key",{})}subscribe(e){return this.#e("subscription",{subscription:e})}async#e(e,t){
return Fs(e,t,await this.token())}};var Tc=11;function Dm(s,e){var t=e.attributes,i,r,n,o,a;if(!(e.nodeType===Tc||s.nodeType===Tc)){for(var d=t.length-1;d>=
0;d--)i=t[d],r=i.name,n=i.namespaceURI,o=i.value,n?(r=i.localName||r,a=s.getAttributeNS(n,r),a!==o&&(i.prefix==="xmlns"&&
(r=i.name),s.setAttributeNS(n,r,o))):(a=s.getAttribute(r),a!==o&&s.setAttribute(r,o));for(var l=s.attributes,c=l.length-
1;c>=0;c--)i=l[c],r=i.name,n=i.namespaceURI,n?(r=i.localName||r,e.hasAttributeNS(n,r)||s.removeAttributeNS(n,r)):e.hasAttribute(
r)||s.removeAttribute(r)}}var ro,Cm="http://www.w3.org/1999/xhtml",ae=typeof document>"u"?void 0:document,Am=!!ae&&"cont\
ent"in ae.createElement("template"),Em=!!ae&&ae.createRange&&"createContextualFragment"in ae.createRange();function Lm(s){
var e=ae.createElement("template");return e.innerHTML=s,e.content.childNodes[0]}function Im(s){ro||(ro=ae.createRange(),
ro.selectNode(ae.body));var e=ro.createContextualFragment(s);return e.childNodes[0]}function qm(s){var e=ae.createElement(
"body");return e.innerHTML=s,e.childNodes[0]}function jm(s){return s=s.trim(),Am?Lm(s):Em?Im(s):qm(s)}function no(s,e){var t=s.
nodeName,i=e.nodeName,r,n;return t===i?!0:(r=t.charCodeAt(0),n=i.charCodeAt(0),r<=90&&n>=97?t===i.toUpperCase():n<=90&&r>=
97?i===t.toUpperCase():!1)}function Fm(s,e){return!e||e===Cm?ae.createElement(s):ae.createElementNS(e,s)}function Um(s,e){
for(var t=s.firstChild;t;){var i=t.nextSibling;e.appendChild(t),t=i}return e}function Ca(s,e,t){s[t]!==e[t]&&(s[t]=e[t],
s[t]?s.setAttribute(t,""):s.removeAttribute(t))}var _c={OPTION:function(s,e){var t=s.parentNode;if(t){var i=t.nodeName.toUpperCase();
i==="OPTGROUP"&&(t=t.parentNode,i=t&&t.nodeName.toUpperCase()),i==="SELECT"&&!t.hasAttribute("multiple")&&(s.hasAttribute(
"selected")&&!e.selected&&(s.setAttribute("selected","selected"),s.removeAttribute("selected")),t.selectedIndex=-1)}Ca(s,
e,"selected")},INPUT:function(s,e){Ca(s,e,"checked"),Ca(s,e,"disabled"),s.value!==e.value&&(s.value=e.value),e.hasAttribute(
"value")||s.removeAttribute("value")},TEXTAREA:function(s,e){var t=e.value;s.value!==t&&(s.value=t);var i=s.firstChild;if(i){
var r=i.nodeValue;if(r==t||!t&&r==s.placeholder)return;i.nodeValue=t}},SELECT:function(s,e){if(!e.hasAttribute("multiple")){
for(var t=-1,i=0,r=s.firstChild,n,o;r;)if(o=r.nodeName&&r.nodeName.toUpperCase(),o==="OPTGROUP")n=r,r=n.firstChild,r||(r=
n.nextSibling,n=null);else{if(o==="OPTION"){if(r.hasAttribute("selected")){t=i;break}i++}r=r.nextSibling,!r&&n&&(r=n.nextSibling,
n=null)}s.selectedIndex=t}}},Ns=1,Mc=11,Oc=3,Sc=8;function Ut(){}function Nm(s){if(s)return s.getAttribute&&s.getAttribute(
"id")||s.id}function Bm(s){return function(t,i,r){if(r||(r={}),typeof i=="string")if(t.nodeName==="#document"||t.nodeName===
"HTML"){var n=i;i=ae.createElement("html"),i.innerHTML=n}else if(t.nodeName==="BODY"){var o=i;i=ae.createElement("html"),
i.innerHTML=o;var a=i.querySelector("body");a&&(i=a)}else i=jm(i);else i.nodeType===Mc&&(i=i.firstElementChild);var d=r.
getNodeKey||Nm,l=r.onBeforeNodeAdded||Ut,c=r.onNodeAdded||Ut,h=r.onBeforeElUpdated||Ut,p=r.onElUpdated||Ut,y=r.onBeforeNodeDiscarded||
Ut,T=r.onNodeDiscarded||Ut,F=r.onBeforeElChildrenUpdated||Ut,U=r.skipFromChildren||Ut,de=r.addChild||function(S,P){return S.
appendChild(P)},E=r.childrenOnly===!0,ee=Object.create(null),le=[];function qe(S){le.push(S)}function je(S,P){if(S.nodeType===
Ns)for(var K=S.firstChild;K;){var L=void 0;P&&(L=d(K))?qe(L):(T(K),K.firstChild&&je(K,P)),K=K.nextSibling}}function Fe(S,P,K){
y(S)!==!1&&(P&&P.removeChild(S),T(S),je(S,K))}function Ke(S){if(S.nodeType===Ns||S.nodeType===Mc)for(var P=S.firstChild;P;){
var K=d(P);K&&(ee[K]=P),Ke(P),P=P.nextSibling}}Ke(t);function rt(S){c(S);for(var P=S.firstChild;P;){var K=P.nextSibling,
L=d(P);if(L){var N=ee[L];N&&no(P,N)?(P.parentNode.replaceChild(N,P),Je(N,P)):rt(P)}else rt(P);P=K}}function fe(S,P,K){for(;P;){
var L=P.nextSibling;(K=d(P))?qe(K):Fe(P,S,!0),P=L}}function Je(S,P,K){var L=d(P);if(L&&delete ee[L],!K){var N=h(S,P);if(N===
!1||(N instanceof HTMLElement&&(S=N,Ke(S)),s(S,P),p(S),F(S,P)===!1))return}S.nodeName!=="TEXTAREA"?ti(S,P):_c.TEXTAREA(S,
P)}function ti(S,P){var K=U(S,P),L=P.firstChild,N=S.firstChild,si,nt,ri,$s,kt;e:for(;L;){for($s=L.nextSibling,si=d(L);!K&&
N;){if(ri=N.nextSibling,L.isSameNode&&L.isSameNode(N)){L=$s,N=ri;continue e}nt=d(N);var Vs=N.nodeType,xt=void 0;if(Vs===
L.nodeType&&(Vs===Ns?(si?si!==nt&&((kt=ee[si])?ri===kt?xt=!1:(S.insertBefore(kt,N),nt?qe(nt):Fe(N,S,!0),N=kt,nt=d(N)):xt=
!1):nt&&(xt=!1),xt=xt!==!1&&no(N,L),xt&&Je(N,L)):(Vs===Oc||Vs==Sc)&&(xt=!0,N.nodeValue!==L.nodeValue&&(N.nodeValue=L.nodeValue))),
xt){L=$s,N=ri;continue e}nt?qe(nt):Fe(N,S,!0),N=ri}if(si&&(kt=ee[si])&&no(kt,L))K||de(S,kt),Je(kt,L);else{var Eo=l(L);Eo!==
!1&&(Eo&&(L=Eo),L.actualize&&(L=L.actualize(S.ownerDocument||ae)),de(S,L),rt(L))}L=$s,N=ri}fe(S,N,nt);var Xa=_c[S.nodeName];
Xa&&Xa(S,P)}var Q=t,wt=Q.nodeType,ii=i.nodeType;if(!E){if(wt===Ns)ii===Ns?no(t,i)||(T(t),Q=Um(t,Fm(i.nodeName,i.namespaceURI))):
Q=i;else if(wt===Oc||wt===Sc){if(ii===wt)return Q.nodeValue!==i.nodeValue&&(Q.nodeValue=i.nodeValue),Q;Q=i}}if(Q===i)T(t);else{
if(i.isSameNode&&i.isSameNode(Q))return;if(Je(Q,i,E),le)for(var Co=0,yu=le.length;Co<yu;Co++){var Ao=ee[le[Co]];Ao&&Fe(Ao,
Ao.parentNode,!1)}}return!E&&Q!==t&&t.parentNode&&(Q.actualize&&(Q=Q.actualize(t.ownerDocument||ae)),t.parentNode.replaceChild(
Q,t)),Q}}var Wm=Bm(Dm),Pc=Wm;function b(s,e={},...t){let i=document.createElement(s);for(let[r,n]of Object.entries(e))n!==!1&&n!==void 0&&i.setAttribute(
r,String(n));return i.append(...t.filter(r=>!!r)),i}var bt=s=>Object.keys(s).filter(e=>s[e]).join(" "),g=(s,e)=>s.querySelector(
e),Nt=s=>document.importNode(g(document,"#"+s).content.firstElementChild,!0);function re(s,e){Pc(s,b(s.localName,{},...e),
{childrenOnly:!0,getNodeKey:t=>t instanceof HTMLElement?t.dataset.key:void 0,onBeforeElUpdated(t,i){return i.toggleAttribute(
"open",t.hasAttribute("open")),t.title&&t.textContent===i.textContent&&(i.title||=t.title),!t.isEqualNode(i)}})}function G(s,e){
s.textContent!==e&&(s.textContent=e)}function Le(s,e){s.addEventListener("click",t=>{let i=t.target.closest("button");i&&
e(i.dataset)})}function Bs({reason:s,message:e}){return s&&s!=="SIGNED_OUT"?Ft({reason:s}).text:e}async function Ws(s,e){
let t=s.querySelectorAll("button");t.forEach(i=>i.disabled=!0);try{await e(),g(s,".error").textContent=""}catch(i){g(s,"\
.error").textContent=Bs(i)}t.forEach(i=>i.disabled=!1)}function oo(s,e){s.onsubmit=t=>{t.preventDefault(),Ws(s,()=>e(i=>String(
new FormData(s).get(i)??"").trim()))}}function ao(s,e){return e.dataset.colour=String([...s].reduce((t,i)=>(t*31+i.codePointAt(
0))%1009,0)%6),e}var Hs="service:chat",Aa=Hs+"#bot",$=s=>s===Aa?"Chat bot":C(s).replace(/^user:/,"");var zi=class{constructor(e,t,i){this.account=e;this.id=t;this.filters=i}account;id;filters;windows=[];#e={around:0,count:0,
after:0,optimistic:!0};#t=new Set;#i=[];get isOpen(){return this.#i.length>0}get anchored(){return this.#e.around>0}get loading(){
return this.#t.size>0}get hasNewer(){return!!this.windows.at(-1)?.newer}open(e){if(this.isOpen&&e===this.#e.around)return;
let t=e?50/2:0;this.windows=this.filters.map(()=>{}),this.#s({around:e,count:50-t,after:t})}older(){this.#s({count:this.#e.
count+50})}newer(){this.#s({after:this.#e.after+50})}joinEnd(){!this.anchored||this.loading||this.hasNewer||this.#s({around:0,
count:Math.max(50,this.windows.at(-1).messages.length),after:0})}close(){this.#i.splice(0).forEach(e=>e()),this.windows=
[]}#s(e){let{device:t,changed:i}=this.account;Object.assign(this.#e,e),this.#t=new Set(this.filters),this.#i.forEach(r=>r()),
this.#i=this.filters.map((r,n)=>t.view(this.id,{...r,...this.#e},o=>{this.windows[n]=o,o.loading?this.#t.add(r):this.#t.
delete(r),i()})),i()}};var lo={recalled:!0,text:"Message removed",attributes:{},tags:[]},Hm={...lo,text:"This message has disappeared"},Ea={...lo,
text:"Message of a blocked user"},Gm=s=>!!H(s)||"revision"in s&&!!s.revision?.redacted&&!!s.silent,Ki=s=>s.type!=="react\
ion"&&s.type!=="about"&&!Gm(s);function co(s){return{id:s.message_id,seq:u(s),sender:$(s.sender),text:_t(s),time:new Date(
s.client_time??s.server_time??Date.now()),attributes:s.attributes??{},edited:s.sender!==Aa&&!!(s.revision??s.attributes?.
edited),tags:ue(s),root:I(s),notice:s.sender===Hs,...s.revision?.redacted&&lo,...s.revision?.expired&&Hm}}function La(s,e){
return{id:s.id,seq:0,sender:e,text:_t(s),time:new Date(s.clientTime||s.sinceMillis),attributes:s.attributes,pending:s,tags:ue(
s),root:I(s),edited:s.kind==="edit",target:s.reason==="DIVERGED"?0:s.target,...s.kind==="recall"&&{...lo,text:"Remove th\
e message"}}}function yt(s,e){let t=Number(s?.timeline.attributes?.["tidemark.import.start"])||0,i=(s?.messages??[]).filter(
a=>u(a)>=t),r=new Set(s?.timeline.direct?[]:s?.blocked),n=i.filter(Ki).map(a=>{let d=co(a),l=s?.streamed?.[d.seq];return{
...d,summary:s?.summaries?.[d.seq],...l!==void 0&&{text:l,streamed:!0},...r.has(d.seq)&&Ea}}),o=new Map(n.map(a=>[a.seq,
a]));for(let a of s?.pending??[]){let d=a.kind==="append",l=o.get(a.target);(d?Ki(a):a.reason)?n.push(La(a,e)):l&&(l.pending=
a)}return n}var Ia=s=>new Intl.DateTimeFormat(void 0,s).format,Rc=s=>s.toDateString()===new Date().toDateString(),$m=Ia(
{dateStyle:"long"}),Vm=Ia({dateStyle:"medium"}),qa=Ia({timeStyle:"short"}),ja=s=>Rc(s)?"Today":$m(s),Dc=s=>Rc(s)?qa(s):Vm(
s);var Cc=32,uo=class{constructor(e,t){this.account=e;this.id=t}account;id;#e=new Map;get lines(){return[...this.#e.values()].
flatMap(({window:e})=>yt(e,this.account.user))}show(e){for(let t of e.slice(0,Cc)){let i=this.#e.get(t)??{};this.#e.delete(
t),this.#e.set(t,i),i.stop??=this.account.device.view(this.id,{around:t,count:1,optimistic:!0},r=>{i.window=r,this.account.
changed()})}this.#t(Cc)}close(){this.#t(0)}#t(e){for(let[t,{stop:i}]of this.#e){if(this.#e.size<=e)return;i?.(),this.#e.
delete(t)}}};var ho=class{constructor(e,t,i){this.account=e;this.id=t;this.root=i;this.pager=new zi(e,t,[{tag:ce(i)}]),this.#e=e.device.
view(t,{last:i,count:1,optimistic:!0},r=>{this.rootWindow=r,e.changed()})}account;id;root;pager;rootWindow;#e;#t=0;get following(){
let{messages:e=[],summaries:t}=this.rootWindow??{};return u(e.at(-1))===this.root?!!t?.[this.root]?.following:void 0}get window(){
return this.pager.windows[0]}markRead(){let{device:e,principal:t}=this.account,i=u(this.window?.messages.findLast(r=>C(r.
sender)!==t));i<=Math.max(this.#t,this.window?.tagged?.read??0)||(this.#t=i,e.markTagRead(this.id,ce(this.root),i))}close(){
this.#e(),this.pager.close()}};var mo=class{constructor(e,t){this.account=e;this.timeline=t;this.#e=new zi(e,t.id,[{},{withoutReplies:!0}]),this.quotes=
new uo(e,t.id)}account;timeline;quotes;replies;permissions;members=[];unreadFrom=0;unreadSeen=!1;removed=new Set;#e;#t=0;get pager(){
return this.replies?.pager??this.#e}get withReplies(){return this.#e.windows[0]}get window(){return this.#e.windows[1]}get reachesUnread(){
let{messages:[e]=[],older:t,loading:i=!0}=this.window??{};return this.unreadFrom>0&&(!!e&&u(e)<=this.unreadFrom||!t&&!i)}get id(){
return this.timeline.id}get isGroup(){return!this.partner}get partner(){return this.timeline.attributes?.between?.split(
" ").find(e=>e!==this.account.principal)}get title(){let{attributes:e,newest:t,role:i}=this.timeline,r=i&&(e??t)?this.id.
replace(/^conv\//,""):"";return $(this.partner)||e?.title||e?.name||r}get dormant(){let{attributes:e,announced:t,pinned:i}=this.
timeline;return t===0&&!i&&!!(e?.["tidemark.import.version"]??e?.name)}get writable(){return!this.timeline.left&&this.timeline.
role!=="reader"&&!this.blocked}get moderates(){return this.timeline.role==="moderator"}get mayReact(){return this.writable||
!this.timeline.left&&!!this.permissions?.readers_react}get mayMentionAll(){return this.moderates||!this.permissions?.moderators_mention_all}get lifetime(){
let[e,t]=[this.timeline.timerSeconds??0,ge(this.timeline)/1e3];return Math.min(e,t)||e||t}get blocked(){return this.account.
blocks.includes(this.partner??"")}get hasOlder(){return this.replies?!!this.replies.window?.older:!!this.window?.older||
this.isGone(1)&&!!this.withReplies?.older}isGone(e){return e<this.timeline.floor||e<=(this.timeline.expired??0)}lacksText(e){
return this.isGone(e)||this.removed.has(e)}get others(){return this.partner?[$(this.partner)]:this.members.filter(e=>e.principal!==
this.account.principal).map(e=>e.name)}has(e){return this.pager.windows.some(t=>t?.messages.some(i=>u(i)===e))}open(e){let{
unread:t}=this.timeline.mainLine??this.timeline;this.unreadFrom=t?this.timeline.read+1:0,this.unreadSeen=!1,this.#e.open(
e)}openThread(e,t=0){e!==(this.replies?.root??0)&&(this.replies?.close(),this.replies=e?new ho(this.account,this.id,e):void 0,
this.replies?.pager.open(t),this.account.changed())}async readMembers(){let e=++this.#t,t={list_participants:{timeline:this.
id,page_size:1e3}},i=await this.account.device.call(t).catch(()=>{});!i?.list_participants||e!==this.#t||(this.permissions=
i.list_participants.conversation??{},this.members=(i.list_participants.participants??[]).map(({user:r,role:n})=>({principal:r,
name:$(r),moderator:n==="PARTICIPANT_ROLE_MODERATOR"})),this.account.changed())}close(){this.openThread(0),this.#e.close(),
this.quotes.close()}};var Ac=1024,Ec=s=>new Map(Object.entries(s).map(([e,t])=>[$(e),t])),fo=class{constructor(e,t){this.device=e;this.changed=
t}device;changed;online=new Map;typing=[];readers=new Map;#e=new Map;#t="";#i=[];#s=[];#n;show(e){e!==this.#t&&(this.#t=
e,this.#i.splice(0).forEach(t=>t()),this.typing=[],this.#e.clear(),this.readers.clear(),e&&(this.#i=[this.device.typing(
e,t=>{this.typing=t.map($),this.changed()},console.warn),this.device.receipts(e,t=>{this.#e=Ec(t),this.changed()},console.
warn)]))}watch(e){let t=e.slice(0,Ac).sort();if(t.join(" ")===this.#s.join(" "))return;let i=this.#n,r=t.length+this.#s.
length<=Ac;r||i?.(),this.#s=t,this.#n=this.device.presence(t,n=>{this.online=Ec(n),this.changed()},console.warn),r&&i?.()}async nameReaders(e,t){
let i=this.#t,r={timeline:i,read_at_least:String(e),page_size:50},{list_cursors:n}=await this.device.call({list_cursors:r});
if(!n||i!==this.#t)return;let o=new Set((n.cursors??[]).map(a=>$(a.reader)));o.delete(t),this.readers.set(e,[...o].join(
", ")+(n.next_page_token?" and others":"")),this.changed()}get marked(){return[...this.#e.keys()]}addressed(e,t){return e.
filter(i=>(this.#e.get(i)?.from??0)<=t)}reached(e,t,i){return this.addressed(e,i).filter(r=>(this.#e.get(r)?.[t]??0)>=i)}};var po=class{constructor(e,t,i,r,n){this.principal=e;this.device=t;this.backend=i;this.drafts=r;this.changed=n;this.user=
$(e),this.live=new fo(t,n),t.status(o=>{let a=o.phase==="online"&&this.status?.phase!=="online";this.status=o,(a||this.current?.
members.length===0)&&this.current?.readMembers(),n()}),t.outbox(o=>{this.outbox=o,n()}),t.blocks(o=>{this.blocks=o,n()}),
t.timelines(o=>this.#d(o.filter(a=>a.id.startsWith("conv/")))),t.totals(({badge:o,mutedMentions:a=0})=>{this.badge=o+a,n()})}principal;device;backend;drafts;changed;user;live;status;outbox=[];blocks=[];badge=0;openId="";questions=new Set;#e=0;#t=new Map;#i=[];#s;#n;#r=new Set;get conversations(){
return[...this.#t.values()].filter(e=>e.title).sort((e,t)=>+e.dormant-+t.dormant)}get current(){let e=this.#t.get(this.openId);
return e?.title?e:void 0}open(e,t=0){let i=this.#t.get(this.openId);i?.id!==e&&i?.close(),this.openId=e,this.#e=t,(!i||i.
id!==e)&&this.#o(e),this.#d(this.#i)}async leave(e){this.#r.add(e);try{await this.backend.leave(e)}catch(t){throw this.#r.
delete(e),t}}forget(e){return e===this.openId&&(this.openId=""),this.drafts.clear(e),this.device.forget(e)}hide(e){this.
open(""),this.drafts.clear(e);for(let t of this.outbox)t.timeline===e&&t.reason&&this.device.discard(e,t.id);return this.
device.hide(e)}toggleBlock(e){return this.blocks.includes(e)?this.device.unblock(e):this.device.block(e)}watch(){let t=(this.
current?.timeline.left?void 0:this.current)?.members.map(r=>r.principal)??[],i=new Set([...t,...this.conversations.flatMap(
r=>r.partner??[])]);i.delete(this.principal),this.live.watch([...i])}take(e){e.kind==="history_changed"&&(this.current?.
openThread(0),this.#t.forEach(t=>t.removed.clear())),e.kind==="revised"&&e.new.revision?.redacted&&this.#t.get(e.timeline)?.
removed.add(u(e.new)),e.kind==="arrived"&&this.questions.delete(e.new.message_id)&&this.backend.ask(e.timeline,u(e.new)).
catch(console.warn),!(e.kind!=="arrived"||e.timeline!==this.openId)&&e.new.sender===Hs&&this.current?.readMembers()}#o(e){
this.#n?.(),this.#s=void 0,this.#n=void 0,!(!e||this.#t.has(e))&&(this.#n=this.device.window(e,0,1,({timeline:t})=>{t.hidden&&
(this.#s=t,this.#d(this.#i))}))}#a(){let e=this.current;this.live.show(e&&!e.timeline.left?e.id:""),!(!e||e.pager.isOpen)&&
(e.open(this.#e),e.readMembers())}#d(e){this.#i=e,e.some(i=>i.id===this.#s?.id)&&(this.#s=void 0);let t=this.#t;this.#t=
new Map;for(let i of this.#s?[this.#s,...e]:e){if(i.left&&this.#r.delete(i.id)){this.forget(i.id);continue}let r=t.get(i.
id)??new mo(this,i);r.timeline=i,this.#t.set(i.id,r),t.delete(i.id)}t.forEach(i=>i.close()),this.#a(),this.changed()}};var Fa=new Map([["\u{1F44D}","Like"],["\u2764\uFE0F","Love"],["\u{1F602}","Laugh"]]),Lc=[...Fa.keys(),..."\u{1F44E}\u{1F389}\u{1F64F}\u{1F44F}\u{1F525}\u{1F440}\u2705\u{1F4AF}\
\u{1F680}\u{1F914}\u{1F62E}\u{1F622}\u{1F621}\u{1F60D}\u{1F605}\u{1F60E}\u{1F91D}\u{1F4A1}\u{1F64C}\u{1F973}\u{1F355}"];
async function Ua({device:s,openId:e},t,i){t.summary?.reactions.some(r=>r.key===i&&r.own)?await s.unreact(e,t.seq,i):await s.
react(e,t.seq,i)}async function Ic({device:s,openId:e},t,i){let{read:r}=await s.call({read:{timeline:e,tags:[`react/${t.
seq}/${i}`],limit:20}});return[...new Set(r?.messages?.map(o=>$(o.sender)))].join(", ")+(r?.has_more?" and others":"")}function vt(s,e){let t=document.body.appendChild(Nt(s)),i=g(t,"form");return oo(i,r=>e(r).then(()=>t.close())),g(t,".dis\
miss").onclick=()=>t.close(),t.onclose=()=>t.remove(),t.showModal(),{form:i,run:r=>Ws(i,()=>r().then(()=>t.close()))}}function qc(s){
let{form:e,run:t}=vt("picker",async()=>{});re(g(e,".emojis"),Lc.map(i=>b("button",{type:"button","data-emoji":i},i))),Le(
e,({emoji:i})=>i&&t(()=>s(i))),g(e,"button").focus()}var jc=s=>s.split(/[\s,]+/).filter(Boolean);async function Fc(s,e){
let{backend:t,conversations:i,blocks:r}=s,{form:n,run:o}=vt("create",async c=>{let h={title:c("title"),members:jc(c("mem\
bers")),open:!!c("open"),hide_history:!!c("hide")},p=i.find(T=>T.timeline.attributes?.["tidemark.import.source"]&&!T.isGroup&&
T.writable&&T.title===h.members.join(" ")),y=!h.title&&!h.open&&!h.hide_history;e(y&&p?p.id:await t.create(h))});Le(n,({
join:c})=>c&&o(()=>t.join(c).then(e))),Le(n,({block:c})=>c&&o(()=>s.toggleBlock(c))),g(n,".blocks").hidden=r.length===0,
re(g(n,".blocks ul"),r.map(c=>b("li",{},b("span",{},$(c)),Nc(s,c))));let a=new Set(i.filter(c=>!c.timeline.left).map(c=>c.
id)),l=(await t.openGroups().catch(()=>[])).filter(({id:c})=>!a.has(c)).map(({id:c,title:h})=>b("li",{},b("span",{},h),b(
"button",{type:"button",class:"plain","data-join":c,"aria-label":"Join "+h},"Join")));re(g(n,".people"),l),g(n,".directo\
ry").hidden=l.length===0}async function Uc(s){let{account:e,id:t}=s,{form:i,run:r}=vt("members",o=>e.backend.add(t,jc(o(
"members"))));g(i,".leave").onclick=()=>r(()=>e.leave(t)),Le(i,({remove:o})=>o&&r(()=>e.backend.remove(t,o))),Le(i,({block:o})=>o&&
r(()=>e.toggleBlock(o)));let n=()=>re(g(i,".people"),s.members.map(o=>zm(s,o)));n(),await s.readMembers(),n()}function zm({
account:s,moderates:e},{principal:t,name:i,moderator:r}){let n=i===s.user,o=n||!!s.live.online.get(i),a=[n&&"you",r&&"mo\
derator",o&&!n&&"online"].filter(Boolean).join(", "),d={type:"button",class:"plain danger","data-remove":i,"aria-label":"\
Remove "+i};return b("li",{class:bt({online:o}),"data-key":i},b("span",{},i,a&&b("small",{}," "+a)),!n&&Nc(s,t),e&&!n&&b(
"button",d,"Remove"))}function Nc({blocks:s},e){let t=s.includes(e)?"Unblock":"Block",i=`${t} ${$(e)}`;return b("button",
{type:"button",class:"plain","data-block":e,"aria-label":i},t)}var go=class{#e;#t=new Map;constructor(e){this.#e=`chat.draft ${e} `}top(e){return this.#i(e)[0]??{text:""}}push(e,t){this.#s(
e,[t,...this.#i(e)])}replace(e,t){this.#s(e,[t,...this.#i(e).slice(1)])}get sending(){return this.#n("sending ").flatMap(
e=>this.#r(e)).sort((e,t)=>e.at-t.at)}keep(e){this.#o(`sending ${e.submission.id}`,[e])}keeps({submission:e}){return this.#r(
`sending ${e.id}`).length>0}drop({submission:e}){this.#o(`sending ${e.id}`,[])}get isEmpty(){return this.#n("").length===
0}clear(e){for(let t of this.#n(e?e+" ":""))this.#o(t,[])}#i(e){return this.#r(e.join(" "))}#s(e,t){this.#o(e.join(" "),
t.filter(i=>i.text||i.about))}#n(e){return[...Object.keys(localStorage).filter(i=>i.startsWith(this.#e)).map(i=>i.slice(
this.#e.length)),...this.#t.keys()].filter(i=>i.startsWith(e))}#r(e){return JSON.parse(this.#t.get(e)??localStorage.getItem(
this.#e+e)??"[]")}#o(e,t){if(this.#t.delete(e),t.length===0)return localStorage.removeItem(this.#e+e);try{localStorage.setItem(
this.#e+e,JSON.stringify(t))}catch{this.#t.set(e,JSON.stringify(t))}}};var bo="chat.devices",Bc=["laptop","phone","tablet"],Wc=()=>{},ze=()=>JSON.parse(localStorage.getItem(bo)??"[]");function Hc(s){
Wc=s,addEventListener("storage",e=>(e.key??bo)===bo&&s()),s()}function Na(s){localStorage.setItem(bo,JSON.stringify(s)),
Wc()}var Gc=()=>`${Bc[ze().length%Bc.length]}-${crypto.randomUUID().slice(0,8)}`;function Ji(s){let e=ze(),t=e.findIndex(
i=>i.device===s.device);Na(t<0?[...e,s]:e.with(t,s))}var $c=s=>Na(ze().filter(e=>e.device!==s)),Vc=(s,e)=>Na(ze().map(t=>t.
device===s?{...t,cut:e}:t)),Ba=s=>ze().some(e=>e.device===s&&e.cut);var Wa="service-worker.js",Km=globalThis.trustedTypes?.createPolicy("service-worker",{createScriptURL:()=>Wa});async function zc(s){
await navigator.serviceWorker.register(Km?.createScriptURL(Wa)??Wa);let{pushManager:e}=await navigator.serviceWorker.ready,
t={userVisibleOnly:!0,applicationServerKey:s};try{return await e.subscribe(t)}catch(i){if(i.name!=="InvalidStateError")throw i;
return await(await e.getSubscription())?.unsubscribe(),e.subscribe(t)}}var yo=class{constructor(e,t){this.device=e;this.
backend=t}device;backend;#e="";get on(){return ze().some(e=>e.device===this.device&&e.push)}async arePossible(){return"P\
ushManager"in globalThis&&(this.#e=await this.backend.pushKey()),!!this.#e}async renew(){this.on&&Notification.permission===
"granted"?await this.backend.subscribe(await zc(this.#e)):this.on&&await this.turnOff()}async turnOn(){if(await Notification.
requestPermission()!=="granted")throw new Error("The browser blocks the notifications of this site.");await this.backend.
subscribe(await zc(this.#e)),this.#t(!0)}async turnOff(){!ze().some(t=>t.push&&t.device!==this.device)&&(await(await(await navigator.
serviceWorker.getRegistration())?.pushManager.getSubscription())?.unsubscribe(),this.#t(!1)),await this.backend.subscribe(),
this.#t(!1)}#t(e){let t=ze().find(i=>i.device===this.device);t&&Ji({...t,push:e})}};function Kc(s){let e=()=>{let t=new URLSearchParams(
location.hash.slice(1)),[i,r]=[t.get("device"),t.get("conversation")];!i||!r||(history.replaceState(null,"",location.pathname+
location.search),s(i,r))};addEventListener("hashchange",e),e()}var Jc=({id:s,seq:e})=>({reply_to:s,reply_seq_id:String(e)}),Jm=/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;function vo({
id:s,target:e,attributes:{reply_to:t,reply_seq_id:i}}){if(e)return e;let r=i||Jm.test(s)&&t||"";return t&&/^[1-9]\d{0,14}$/.
test(r)?Number(r):0}function Qc(s,e){let{reply_to:t,reply_seq_id:i}=s.attributes,r=s.target||!i&&vo(s);return e.find(n=>r?
n.seq===r:n.id===t)}function wo({sender:s,attributes:{sender_name:e}}){return e&&e.toLowerCase()!==s.toLowerCase()?`${s}\
 (${e})`:s}function Ha({attributes:s}){let e=t=>typeof t=="string"?t:"";try{return JSON.parse(s.attachments??"[]").map(({
title:i,name:r,url:n,path:o})=>{let a=e(i)||e(r)||e(o).split("/").at(-1)||"unnamed",d=[n,o].map(e).find(l=>/^https?:/.test(
l));return d?`File: ${a} ${d}`:`File: ${a}`})}catch{return[]}}var Qi=s=>s.text||(Ha(s)[0]??"");var Qm=200,ko=class{constructor(e){this.account=e}account;#e="";#t;#i;#s;get answered(){return!!this.#t}ask(e,t){let i=JSON.
stringify([e,[...t].sort()]);if(i===this.#e)return;this.#i?.abort(),[this.#e,this.#t,this.#i]=[i,void 0,new AbortController];
let{signal:r}=this.#i;e&&setTimeout(async()=>{let n=await this.#n(e,t,r).catch(()=>{});!n||r.aborted||(this.#t=n,this.account.
changed())},Qm)}hits(e){return(this.#t??[]).filter(t=>t.timeline===e).map(t=>({seq:Number(t.seq_id),sender:$(t.sender),time:new Date(
t.server_time),excerpt:(t.snippet??[]).map(({text:i,match:r})=>r?b("mark",{},i):i)}))}async#n(e,t,i){let{principal:r,user:n}=this.
account,o=r===n?t.map(d=>({timeline:d})):[{prefix:"conv/"}],a=[];for(let d of o){i.throwIfAborted();let{hits:l=[]}=await this.#r(
{query:e,...d,type:"text",page_size:50},i);a.push(...l)}return a}async#r(e,t){let{device:i,backend:r}=this.account;try{return await i.
search(e)}catch(a){if(a.reason!=="UNSUPPORTED"||(this.#s??=await xc(),!this.#s))throw a}let n={"Content-Type":"applicati\
on/json",Authorization:"Bearer "+await r.token()},o=await fetch(this.#s+"/tidemark.v1.SearchService/Search",{method:"POS\
T",headers:n,body:JSON.stringify(e),signal:t});if(!o.ok)throw new Error(await o.text());return o.json()}};var Ga={All:()=>!0,Groups:s=>s.isGroup,People:s=>!s.isGroup},$a=50,xo=class{constructor(e,t,i){this.root=e;this.account=
t;this.#e=g(e,".search"),this.#t=new ko(t),this.#e.oninput=t.changed,Le(e,({folder:r,conversation:n,seq:o,thread:a})=>{n&&
i(n,Number(o??0),Number(a??0)),this.#i=r??this.#i,t.changed()})}root;account;#e;#t;#i="All";#s=0;focus(e){(this.root.querySelector(
`[data-conversation="${CSS.escape(e)}"]`)??this.#e).focus()}async render(){let e=++this.#s;re(g(this.root,".folders"),Object.
keys(Ga).map(d=>this.#n(d)));let t=this.#e.value.trim(),i=this.account.conversations.filter(Ga[this.#i]);this.#t.ask(this.
account.status?.phase==="online"?t:"",i.map(d=>d.id));let r=t?await this.#a(i,t):i.map(d=>this.#r(d));if(e!==this.#s)return;
re(g(this.root,".list"),r.slice(0,t?$a:void 0));let n=this.#t.answered?"here and on the server":"on this device",o=`${r.
length} found ${n}${r.length>$a?`, ${$a} shown`:""}`,a=this.account.status?.listLoaded?"No conversations yet":"Loading t\
he conversations\u2026";G(g(this.root,".note"),t?o:r.length?"":a)}#n(e){let t={"data-folder":e,"aria-pressed":String(e===
this.#i)};return b("button",t,e,Yc(this.account.conversations.filter(Ga[e])))}#r(e){let{pendingNewest:t,newest:i,newestBlocked:r}=e.
timeline,n=t??i,o=!t&&r&&e.isGroup,a=n&&Ki(n)?{...co(n),...o&&Ea}:void 0,d=a?.sender===this.account.user?"You: ":e.isGroup?
`${a?.sender}: `:"",l=e.lifetime?"No messages":"No messages yet",c=e.timeline.left?"You are no longer a member":a?d+Qi(a):
l,{failed:h}=e.timeline,p=e.id===this.account.openId&&"true";return b("li",{"data-key":e.id},b("button",{class:"row","da\
ta-conversation":e.id,"aria-current":p},...this.#o(e,a),b("span",{class:"flags"},e.lifetime>0&&Nt("timed"),e.timeline.muted&&
Nt("muted"),e.timeline.pinned&&Nt("pinned")),b("span",{class:"last"},b("span",{class:bt({preview:!0,unsent:h})},h?"Not s\
ent: open to decide":c),!!e.timeline.unreadMentions&&b("span",{class:"at",role:"img","aria-label":"mentions you"},"@"),Yc(
[e]))),...Ym(e))}#o(e,t){let i=!e.isGroup&&!!this.account.live.online.get(e.title),r=b("span",{class:bt({avatar:!0,group:e.
isGroup,online:i}),"aria-hidden":"true"},[...e.title][0].toUpperCase());return[ao(e.title,r),b("strong",{},e.title),i&&b(
"span",{class:"unseen"},"online"),t&&b("time",{},Dc(t.time))]}async#a(e,t){let i=new RegExp(t.replace(/[\\^$.*+?()[\]{}|]/g,
"\\$&"),"iu"),r=await Promise.all(e.map(async a=>{let d=(await this.account.device.messages(a.id)).filter(h=>h.type==="t\
ext"||h.revision?.redacted).map(co),l=d.filter(h=>!h.recalled&&i.test(h.text)),c=new Set([...l,...d.filter(h=>h.recalled)].
map(h=>h.seq));return[...l.map(h=>({c:a,...h,excerpt:Xm(h.text,i)})),...this.#t.hits(a.id).filter(h=>!c.has(h.seq)).map(
h=>({c:a,...h}))]})),n=new Set(this.account.blocks.map(a=>$(a)));return r.flat().filter(({c:a,seq:d,sender:l})=>!a.isGone(
d)&&!(a.isGroup&&n.has(l))).sort((a,d)=>+d.time-+a.time).map(a=>b("li",{"data-key":`${a.c.id} ${a.seq}`},b("button",{class:"\
row found","data-conversation":a.c.id,"data-seq":a.seq},...this.#o(a.c,a),b("span",{class:"preview"},`${a.sender}: `,...a.
excerpt))))}};function Ym({id:s,timeline:e}){return(e.unreadThreads??[]).slice(0,3).map(({root:t,unread:i,unreadMentions:r})=>b(
"button",{class:"thread-row","data-conversation":s,"data-thread":t},`${i} new in a thread${r?" that mentions you":""}`))}
function Yc(s){let{badge:e,badgeDialogs:t,unreadDialogs:i}=hs(s.map(n=>n.timeline)),r=e?" unread":t?"marked as unread":"\
unread, muted";return i>0&&b("span",{class:bt({badge:!0,dot:!e,quiet:!t})},e>0&&String(e),b("span",{class:"unseen"},r))}
function Xm(s,e){let{index:i,0:r}=e.exec(s),n=i+r.length;return[i>30&&"\u2026",s.slice(Math.max(0,i-30),i),b("mark",{},r),
s.slice(n,n+30),s.length>n+30&&"\u2026"]}var Va=/(?<![\p{L}\p{N}_/=@])@([\p{L}\p{N}_.|-]*)/gu,Xc=s=>s.replace(/(?<![.-])[.-]+$/,"");function Zc(s,e){let t=Xc(s);
return[s,t].find(i=>e.includes(i))??e.find(i=>i.toLowerCase()===t.toLowerCase())}function za(s,{members:e,account:t}){let i=t.
principal.slice(0,-t.user.length),r=["all",...e.map(n=>n.name)];return[...s.matchAll(Va)].flatMap(([,n=""])=>{let o=Zc(n,
r)??(e.length===0&&Xc(n));return o?o==="all"?Mt:ts(e.find(a=>a.name===o)?.principal??i+o):[]})}function eu(s){let e=[...s.
matchAll(Va)].at(-1);return e&&e.index+e[0].length===s.length?e[1]:void 0}var tu=({tags:s},e)=>s.includes(Mt)||s.includes(
ts(e));function iu(s,{tags:e}){if(typeof s!="string"||e.length===0)return[s];let t=e.filter(i=>i.startsWith("@")).map(i=>$(
i.slice(1)));return s.split(Va).flatMap((i,r)=>{if(r%2===0)return[i];let n=Zc(i,t)?.length;return n?[b("span",{class:"me\
ntion"},"@"+i.slice(0,n)),i.slice(n)]:["@"+i]})}var Zm=6,To=class{constructor(e,t,i){this.list=e;this.input=t;this.account=i;e.id="offers-"+crypto.randomUUID(),t.setAttribute(
"aria-controls",e.id),t.addEventListener("input",()=>{this.#t=0,this.#i=!1});for(let r of["input","keyup","click","blur"])
t.addEventListener(r,()=>this.render());e.onmousedown=r=>r.preventDefault(),e.onclick=({target:r})=>this.#r(r.closest("l\
i")?.dataset.key)}list;input;account;#e=[];#t=0;#i=!1;get#s(){return eu(this.input.value.slice(0,this.input.selectionStart))}take({
key:e,shiftKey:t,isComposing:i}){let r=this.#e[this.#t];if(!r||t||i)return!1;let n={ArrowUp:this.#e.length-1,ArrowDown:1}[e];
if(n!==void 0)this.#t=(this.#t+n)%this.#e.length;else if(e==="Escape")this.#i=!0;else if(e==="Tab"||e==="Enter"&&r!==this.#s)
this.#r(r);else return!1;return this.render(),!0}render(){let{list:e,input:t}=this;this.#e=this.#n().slice(0,Zm),this.#t>=
this.#e.length&&(this.#t=0),e.hidden=this.#e.length===0,re(e,this.#e.map((i,r)=>b("li",{id:`${e.id}-${r}`,role:"option",
"data-key":i,"aria-selected":String(r===this.#t)},"@"+i,i==="all"&&b("small",{}," everybody here")))),e.hidden?t.removeAttribute(
"aria-activedescendant"):t.setAttribute("aria-activedescendant",`${e.id}-${this.#t}`)}#n(){let e=this.account.current,t=this.#s?.
toLowerCase();if(!e||t===void 0||this.#i||document.activeElement!==this.input)return[];let i=new Set(e.isGroup&&e.mayMentionAll?
[...e.others,"all"]:e.others),r=n=>+(n.length===t.length);return[...i].filter(n=>n.toLowerCase().startsWith(t)).sort((n,o)=>r(
o)-r(n))}#r(e){let t=this.#s;if(!e||t===void 0)return;let i=this.input.selectionStart;this.input.setRangeText(e+" ",i-t.
length,i,"end"),this.input.dispatchEvent(new Event("input"))}};var ef=16,su=4e3,tf=2e3,_o=class{constructor(e,t,i,r){this.account=t;this.lines=i;this.onSend=r;this.#e=g(e,".composer"),
this.#t=g(this.#e,"textarea"),this.#i=g(e,".context"),this.#s=g(e,".refusal"),this.#n=new To(g(this.#e,".offers"),this.#t,
t),g(this.#i,"button").onclick=()=>this.#h(),this.#e.onsubmit=o=>{o.preventDefault(),this.#u()},this.#t.oninput=()=>{this.#l(
{...this.#o,text:this.#t.value,copied:!1,refusal:""}),t.device.setTyping(t.openId,!!this.#t.value).catch(()=>{})},this.#t.
onkeydown=o=>{if(this.#n.take(o))return o.preventDefault();o.key==="Escape"&&this.#h(),!(o.key!=="Enter"||o.shiftKey||o.
isComposing)&&(o.preventDefault(),this.#e.requestSubmit())};let n=o=>o.filter(a=>t.drafts.keeps(a)).forEach(a=>this.#f(a));
n(t.drafts.sending),addEventListener("storage",()=>setTimeout(n,tf,t.drafts.sending))}account;lines;onSend;#e;#t;#i;#s;#n;get#r(){
return[this.account.openId,this.account.current?.replies?.root??0]}get#o(){return this.account.drafts.top(this.#r)}get#a(){
let{about:e}=this.#o;return this.lines().find(t=>t.id===e?.id)}reply({id:e,seq:t,sender:i}){let r={id:e,seq:t,sender:i,edit:!1};
this.#o.about?.edit?this.#c({text:"",about:r}):this.#l({...this.#o,about:r})}edit({id:e,seq:t,sender:i,text:r,tags:n,pending:o,
target:a}){if(this.#o.about?.edit&&this.#o.about.id===e)return;let d=za(r,this.account.current),l={text:r,copied:!0,tags:n.
filter(h=>!d.includes(h))};if(!a)return this.#c({...l,about:{id:e,seq:t,sender:i,edit:!0}});let c=Ft(o).cause==="gone"?void 0:
{id:e,seq:a,sender:i,edit:!0};this.#c({...l,about:c,copied:!1,supersedes:e})}focus(){this.#t.focus()}render(){let{current:e,
drafts:t,outbox:i}=this.account;for(let d of t.sending)i.some(l=>l.id===d.submission.id)&&t.drop(d);this.#d();let{text:r,
about:n,refusal:o=""}=this.#o;this.#t.value!==r&&(this.#t.value=r),this.#e.hidden=!e?.writable&&!r,this.#t.placeholder=e?.
replies?"Reply in the thread":"Write a message",this.#n.render(),G(this.#s,o),this.#i.hidden=!n;let a=n?.edit?"Editing":
`Replying to ${n?.sender}`;G(g(this.#i,"p"),n?this.#a?`${a}: ${Qi(this.#a)}`:a:"")}#d(){let{about:e,text:t,copied:i}=this.#o;
e&&(this.#a?.recalled||e.seq>0&&this.account.current?.lacksText(e.seq))&&(this.account.drafts.replace(this.#r,{text:i?"":
t}),this.#d())}#l(e){this.account.drafts.replace(this.#r,e),this.render(),this.focus()}#c(e){this.account.drafts.push(this.#r,
e),this.render()}#h(){let{about:e,text:t,supersedes:i}=this.#o;this.#l({text:e?.edit||i?"":t})}#u(){let{device:e,drafts:t,
current:i}=this.account,[r,n]=[this.#r,this.#o],{about:o}=n,a=n.text.trim();if(!a||!i)return;let d=n.tags??(i.replies?[ce(
i.replies.root)]:[]),l=[...new Set([...d,...za(a,i)])],c=sf(i,a,l,o?.edit?this.#a:void 0);if(c)return this.#l({...n,refusal:c});
let h=this.#a?.seq||o?.seq,p=o?.edit?{kind:"edit",...h?{target:h}:{targetId:o.id}}:{kind:"append",type:"text",attributes:o&&
Jc(o)},y=e.prepare({...p,timeline:i.id,payload:a,tags:l}),T={place:r,draft:n,submission:y,at:performance.timeOrigin+performance.
now()};t.keep(T),this.#l({text:""}),o?.edit||this.onSend(),this.#f(T)}async#f(e){let{device:t,drafts:i,questions:r,changed:n}=this.
account,{place:o,draft:a,submission:d}=e;try{let l=await t.submit(d);d.kind==="append"&&a.text.trim().startsWith("/bot ")&&
r.add(l),a.supersedes&&t.discard(d.timeline,a.supersedes)}catch(l){if(l.reason==="CLOSED"||!i.keeps(e))return;let{cause:c,
text:h}=Ft(l),p={text:a.text,refusal:"That message cannot be edited. You can send this as a new one."};i.push(o,d.kind===
"edit"&&c!=="storage"?p:{...a,refusal:h}),n()}i.drop(e)}};function sf(s,e,t,i){let r=[...e].length-su;return s.writable?
r>0?`A message can have ${su} characters. Shorten this one by ${r}.`:t.length>ef?"That is too many mentions for one mess\
age.":t.includes(Mt)&&!i?.tags.includes(Mt)&&!s.mayMentionAll?"Only moderators can mention @all here.":"":"You cannot wr\
ite in this conversation."}var rf=/\b(https?:\/\/[^\s<>"\p{C}]+)/iu;function Ka(s){return s.split(rf).flatMap((e,t)=>{if(t%2===0)return[e];let i=nf(
e),r=URL.canParse(i)?new URL(i):void 0;return!r||r.username||r.password?[e]:[b("a",{href:r.href,target:"_blank",rel:"noo\
pener noreferrer"},i),e.slice(i.length)]})}function nf(s){let e=s.split(")").length-s.split("(").length,t=s.length;for(;"\
.,;:!?'".includes(s[t-1])||s[t-1]===")"&&e-- >0;)t--;return s.slice(0,t)}function nu(s){let{user:e}=s.account,t=yt(s.window,e);if(s.replies){let{root:r,rootWindow:n,window:o}=s.replies,a=[...t,
...yt(n,e)].find(d=>d.seq===r);return[...a?[a]:[],...yt(o,e),...ru(s)]}let i=r=>r.seq||Number.MAX_SAFE_INTEGER;return[...t,
...of(s,t),...ru(s)].sort((r,n)=>i(r)-i(n))}function Gs(s,e){if(!(s.replies||!s.reachesUnread))return e.find(({seq:t,notice:i,
sender:r})=>t>=s.unreadFrom&&!i&&r!==s.account.user)}function of({window:s,withReplies:e,account:t},i){let r=yt(s&&e,t.user).
filter(l=>l.root),n=new Set(i.map(l=>l.id)),o=new Set(i.filter(l=>!l.notice).map(l=>l.seq)),a=new Map(r.filter(l=>l.seq).
map(l=>[l.root,l])),d=l=>a.get(l.root)===l&&!o.has(l.root);return r.filter(l=>(!l.seq||d(l))&&!n.has(l.id))}function ru({
id:s,account:e}){return e.outbox.flatMap(t=>{let i=t.timeline===s&&t.reason&&H(t);return i?{...La(t,e.user),text:`${i.removed?
"Take back":"React"} ${i.key}`}:[]})}var ou={queued:"Waiting to be sent",sending:"Sending\u2026",sent:"Sent",unknown:"May have arrived; it will not arrive tw\
ice",rejected:"Not sent"};function au(s,e,t){let i=c=>c.sender===s.account.user,r=s.replies?.root,n=Math.max(s.replies?.
window?.tagged?.count??0,e.filter(c=>c.root).length),o=[...e,...yt(r?s.window:s.withReplies,s.account.user),...s.quotes.
lines],a=Gs(s,e),d=e.flatMap((c,h)=>{let[p,y]=[e[h-1],e[h+1]],T=ja(c.time),F=!p||ja(p.time)!==T,U=F&&b("li",{class:"day"},
T);if(c.notice)return[U,b("li",{class:"notice","data-key":c.id},c.text)];let de=F||p.seq===r||wo(p)!==wo(c),{pending:E,recalled:ee}=c,
le=i(c),qe=!y||!i(y)||!y.seq,je=E?.state==="queued"||E?.state==="unknown",Fe=!le&&tu(c,s.account.principal),Ke=bt({message:!0,
own:le,mentioned:Fe,first:de,recalled:ee,waiting:je,failed:E?.reason}),rt=b("strong",{class:bt({sender:!0,unseen:le||!de||
!s.isGroup})},wo(c)),{reply_to:fe,topic:Je,forwarded_from:ti}=c.attributes,Q=fe||c.target?Qc(c,o):void 0,wt=!!c.target||
!!fe&&!(r&&Q?.seq===r);return[U,c===a&&b("li",{class:"unread-from"},"New messages"),b("li",{class:Ke,"data-key":c.id,"da\
ta-seq":c.seq,tabindex:-1},b("div",{class:"bubble"},ao(c.sender,rt),Je?Ja(`Topic: ${Je}`):wt&&df(c,Q,c.id===t),!!ti&&Ja(
`Forwarded from ${ti}`),...Ha(c).map(Ja),b("span",{class:"text"},...Ka(c.text).flatMap(ii=>iu(ii,c))),b("time",{},!ee&&(c.
streamed?"still writing \xB7 ":c.edited&&"edited \xB7 "),qa(c.time)),!ee&&lf(s,c,c.id===t)),!ee&&cf(s,c,c.id===t),!r&&af(
s,c,c.id===t),E?uf(s,E):le&&qe&&!c.root&&!r&&!s.timeline.left&&hf(s,c.seq)),c.seq===r&&b("li",{class:"divider"},du(n))]});
return[!!r&&s.isGone(r)&&b("li",{class:"divider"},"The first message is not available"),...d]}var du=s=>s===1?"1 reply":
`${s||"No"} replies`;function af(s,{id:e,root:t,summary:i},r){let n=i?.replies?.count??0,o=s.timeline.collapsedThreads&&
!i?.following?0:i?.replies?.unread??0,a={class:"replies","data-do":"Thread","data-id":e,tabindex:!r&&-1};return t?b("but\
ton",a,"In a thread"):n>0&&b("button",a,du(n),o>0&&b("span",{class:"badge"},` ${o} new`))}var Ja=s=>b("span",{class:"det\
ail"},...Ka(s));function df({target:s},e,t){let i=e&&{"data-quoted":e.seq,tabindex:!t&&-1};return b(i?"button":"span",{class:"\
quote",...i},s?"Instead of ":b("span",{class:"unseen"},"In reply to "),e?`${e.sender}: ${Qi(e)}`:"an earlier message")}function lf(s,e,t){
let i=e.sender===s.account.user,r={"data-id":e.id,tabindex:!t&&-1},n=c=>b("button",{...r,"data-do":c},c);if(!e.seq)return!e.
pending?.reason&&b("div",{class:"actions"},n("Edit"),n("Discard"));if(!s.mayReact)return!1;let o=[...Fa].map(([c,h])=>b(
"button",{...r,class:"emoji","data-do":"React","data-emoji":c,"aria-label":h},c)),a=b("button",{...r,class:"emoji","data\
-do":"Pick","aria-label":"More reactions"},"+"),d=!s.replies&&!e.root,l=[n("Reply"),d&&n("Thread"),i&&n("Edit"),i?n("Rec\
all"):s.moderates&&n("Remove")];return b("div",{class:"actions"},...s.writable?l:[],...o,a)}function cf(s,e,t){let i=e.summary?.
reactions??[];return i.length>0&&b("div",{class:"reactions"},...i.map(({key:r,count:n,own:o})=>b("button",{"data-do":"Re\
act","data-id":e.id,"data-emoji":r,"aria-pressed":String(o),tabindex:!t&&-1,disabled:!s.mayReact&&""},b("bdi",{},r),` ${n}`)))}
function uf(s,e){if(!e.reason)return b("p",{class:"state"},ou[e.state]);let{cause:t,text:i,retry:r}=Ft(e,s.timeline),n=(d,l=d)=>b(
"button",{"data-do":d,"data-id":e.id},l),o=t==="participants-changed"||t==="inherited",a=s.writable&&!o&&t!=="lost"&&e.kind!==
"recall"&&Ki(e);return b("p",{class:"state"},!o&&`${ou[e.state]}. `,i,r&&n("Retry",o?"Send":t==="conflict"?"Use this tex\
t":"Retry"),a&&n("Edit"),n("Discard"))}function hf(s,e){let t=s.window?.readBy,i=t?s.account.live.marked.filter(a=>a!==s.
account.user):s.others,r=s.account.live.reached(i,"read",e),n=s.account.live.reached(i,"delivered",e);if(!s.isGroup||!r.
length||t&&!t[e])return b("p",{class:"state"},r.length?"Read":n.length?"Delivered":"Sent");if(t)return b("details",{class:"\
receipt"},b("summary",{"data-readers":e},`Read by ${t[e]}`),s.account.live.readers.get(e)??"\u2026");let o=b("summary",{},
`Read by ${r.length} of ${s.account.live.addressed(s.others,e).length}`);return b("details",{class:"receipt"},o,r.join("\
, "))}function lu(s,e,t){let{device:i}=s.account,r=s.window?.timeline;if(!r||r.left||document.hidden||(e&&s.replies?.markRead(),
s.replies&&r.collapsedThreads))return;let{id:n,read:o,complete:a}=r,{unreadMentions:d,nextMention:l=0}=r.mainLine??r,c=0;
e&&(c=s.replies?mf(s,o):a),d&&(c=t(l)?l:Math.min(c,l-1));let h=r.stale&&s.account.status?.phase==="online";c>o&&!h&&i.markMainRead(
n,c)}function mf({withReplies:s,replies:e,account:t},i){let r=s?.messages[0];if(!r||s.loading||s.older&&u(r)>i+1)return 0;
let n=s.messages.find(o=>u(o)>i&&!o.silent&&C(o.sender)!==t.principal&&I(o)!==e?.root);return n?u(n)-1:s.newer?u(s.messages.
at(-1)):s.timeline.complete}var Mo=class{constructor(e){this.element=e}element;#e=0;#t=!1;get atEnd(){return this.element.scrollTop>-40}get scrolled(){
return this.#t||this.element.scrollTop!==this.#e}get nearTop(){let{scrollHeight:e,scrollTop:t,clientHeight:i}=this.element;
return e+t-i<200}get nearBottom(){return this.element.scrollTop>-200}itemOf(e){return this.element.querySelector(`[data-\
seq="${e}"]`)}shows(e){let t=e?.getBoundingClientRect(),{top:i,bottom:r}=this.element.getBoundingClientRect();return!!t&&
t.bottom>i+24&&t.top<r-24}rest(){this.#e=this.element.scrollTop,this.#t=!1}toEnd(){this.element.scrollTop=0,this.rest()}centre(e){
let[t,i]=[e.getBoundingClientRect(),this.element.getBoundingClientRect()];this.element.scrollTop+=t.top-i.top-Math.max(0,
i.height-t.height)/2,this.rest()}change(e,t){this.#t=this.scrolled;let r=(e&&this.atEnd?[]:[...this.element.querySelectorAll(
".message")]).findLast(a=>this.shows(a)),n=r?.getBoundingClientRect().top??0;t();let o=r?.isConnected?r.getBoundingClientRect().
top-n:0;o&&(this.element.scrollTop+=o),this.#e=this.element.scrollTop}};var Oo=class{constructor(e,t,i){this.root=e;this.account=t;this.focusEnd=i;let r=new Mo(g(e,".scroll"));this.#e=r,g(e,".\
older").onclick=()=>t.current?.pager.older(),g(e,".newer").onclick=()=>t.current?.pager.newer(),g(e,".to-newest").onclick=
()=>this.jump(0),g(e,".to-unread").onclick=()=>this.jump(t.current.unreadFrom,!0),r.element.onscroll=()=>{t.current&&!this.#n&&
this.#d(t.current),(r.nearTop||r.nearBottom)&&t.changed()}}root;account;focusEnd;#e;#t=[];#i=!1;#s;#n=!1;jump(e,t=!1){this.#s=
{seq:e,unread:t},this.#r(e)}follow(){this.#s=void 0,this.#r(0)}render(e,t,i){let{root:r}=this,{pager:n}=e;this.#t=t,this.#i=
!!n.windows.at(-1)&&!n.hasNewer,this.#n=!1,this.#e.change(!n.anchored,()=>{g(r,".older").hidden=!e.hasOlder,g(r,".newer").
hidden=!n.hasNewer||t.length===0;let o=this.account.status?.phase==="online"?"Loading\u2026":"These messages are not on \
this device";G(g(r,".loading"),n.loading&&n.windows[0]&&t.length===0?o:""),i()}),this.#s&&this.#o(e,this.#s),!this.#n&&(this.#d(
e),n.loading||this.#a(e))}#r(e){let t=this.account.current;t?.has(e)||t?.pager.open(e),e||this.#e.toEnd(),this.#n=!0,this.
account.changed()}#o(e,t){if(t.seq||this.focusEnd(),!t.seq||t.reached&&this.#e.scrolled){this.#s=void 0;return}let i=e.withReplies?.
messages.find(o=>u(o)===t.seq);if(i&&I(i)&&!e.replies&&!t.unread)return this.account.device.markTagRead(e.id,ce(I(i)),t.
seq),this.#n=!0,e.openThread(I(i),t.seq);let r=t.unread?Gs(e,this.#t):this.#t.find(({seq:o})=>o===t.seq);e.pager.loading||
(r??=this.#t.find(({seq:o,notice:a})=>o>t.seq&&!a),this.#s=void 0);let n=r&&this.#e.itemOf(r.seq);n&&(t.reached||n.focus(
{preventScroll:!0}),t.reached=!0,this.#e.centre(n))}#a({pager:e,hasOlder:t}){let{scrolled:i,nearTop:r,nearBottom:n,atEnd:o}=this.#e;
this.#e.rest(),i&&r&&t?e.older():i&&n&&e.hasNewer?e.newer():o&&e.joinEnd()}#d(e){let t=this.#e,i=o=>t.shows(t.itemOf(o));
lu(e,t.atEnd&&this.#i,i),g(this.root,".to-newest").hidden=t.nearBottom&&!e.pager.hasNewer;let r=Gs(e,this.#t);e.unreadSeen||=
r?i(r.seq):!e.replies&&e.reachesUnread&&this.#i,g(this.root,".to-unread").hidden=!e.unreadFrom||e.unreadSeen||!!e.replies||
e.pager.loading;let n=this.#t.filter(o=>vo(o)&&i(o.seq)).map(vo);e.quotes.show(n.filter(o=>!e.has(o)&&!e.isGone(o)))}};var Yi={week:604800,day:86400,hour:3600,minute:60,second:1},ff=[0,30,5*Yi.minute,Yi.hour,Yi.day,Yi.week,4*Yi.week];function Qa(s){
let[e,t]=Object.entries(Yi).find(([,i])=>s%i===0);return`${s/t} ${e}${s===t?"":"s"}`}function cu({account:s,id:e,timeline:{
timerSeconds:t=0}}){let{form:i}=vt("disappearing",n=>s.backend.setTimer(e,Number(n("seconds")))),r=[...new Set([...ff,t])].
sort((n,o)=>n-o);re(g(i,".timers"),r.map(n=>b("label",{class:"choice"},b("input",{type:"radio",name:"seconds",value:n,checked:n===
t&&""}),n?Qa(n):"Off"))),g(i,":checked").focus()}async function uu(s){if(await s.readMembers(),!s.permissions)throw new Error(
"The permissions are unknown while the device is offline.");let{form:e}=vt("permissions",t=>s.account.backend.setPermissions(
s.id,{readers_react:!!t("react"),moderators_mention_all:!!t("all")}));g(e,"[name=react]").checked=!!s.permissions.readers_react,
g(e,"[name=all]").checked=!!s.permissions.moderators_mention_all}var hu=36e5;function mu(s){let{account:e,id:t,timeline:i,partner:r}=s,{device:n}=e,o={[i.pinned?"Unpin":"Pin to the top"]:()=>n.
pin(t,!i.pinned),"Notify me of\u2026":async()=>pf(s),"Mute for an hour":()=>n.muteUntil(t,Date.now()+hu),"Mute for a day":()=>n.
muteUntil(t,Date.now()+24*hu),"Mark as unread":()=>(e.open(""),n.setMarkedUnread(t,!0)),"Clear and hide until the next m\
essage":()=>e.hide(t)};i.unread>0&&(o["Mark all as read"]=()=>n.markRead(t,i.complete)),(s.isGroup?s.moderates:s.writable)&&
(o["Disappearing messages\u2026"]=async()=>cu(s)),r&&(o[`${s.blocked?"Unblock":"Block"} ${s.title}`]=()=>e.toggleBlock(r)),
s.moderates&&(o["Permissions\u2026"]=()=>uu(s));let{form:a,run:d}=vt("options",l=>e.backend.rename(t,l("title")));g(a,"h\
2").textContent=s.title,g(a,".rename").hidden=!s.moderates,g(a,"input").value=s.title,re(g(a,".choices"),Object.keys(o).
map(l=>b("button",{type:"button",class:"plain","data-action":l},l))),Le(a,({action:l})=>l&&d(o[l]))}function pf({account:s,
id:e,timeline:t}){let{form:i}=vt("levels",n=>s.device.setNotificationLevel(e,n("level"))),r=t.notificationLevel??(t.muted?
"mentions":"everything");g(i,`[value=${r}]`).checked=!0,g(i,":checked").focus()}var So=class{constructor(e,t,i){this.root=e;let{device:r}=t,n=()=>t.current.replies.root;g(e,".in-thread .icon").onclick=
()=>i(0),g(e,".follow").onclick=()=>r.followThread(t.openId,n()),g(e,".unfollow").onclick=()=>r.leaveThread(t.openId,n()),
g(e,".unread-threads").onclick=()=>i(t.current?.timeline.unreadThreads?.[0]?.root??0)}root;render({replies:e,timeline:t}){
let{root:i}=this,r=t.collapsedThreads&&!t.left;g(i,".in-thread").hidden=!e,g(i,".follow").hidden=!r||e?.following===!0,g(
i,".unfollow").hidden=!r||e?.following===!1;let n=t.unreadThreads?.length??0;g(i,".unread-threads").hidden=!!e||n===0,G(
g(i,".unread-threads"),`New replies in ${n===1?"a thread":`${n} threads`}`)}};var Po=class{constructor(e,t){this.root=e;this.account=t;this.#e=new _o(e,t,()=>this.#r,()=>this.#i.follow()),this.#i=new Oo(
e,t,()=>this.#a()),this.#s=g(e,".scroll"),this.#n=g(e,".messages"),g(e,".mute").onclick=()=>t.device.mute(t.openId,!t.current?.
timeline.muted),g(e,".options").onclick=()=>mu(t.current),g(e,".forget").onclick=()=>t.forget(t.openId),g(e,".delete").onclick=
()=>t.hide(t.openId),g(e,".blocked button").onclick=()=>t.toggleBlock(t.current.partner),this.#t=new So(e,t,i=>this.#l(i)),
g(e,".jump").onclick=()=>this.#c(),this.#n.onpointerover=({target:i})=>this.#h(i.closest(".reactions button")),Le(this.#n,
i=>i.quoted?this.#d(Number(i.quoted)):this.#f(i.do,i.id,i.emoji)),this.#n.addEventListener("click",({target:i})=>{let r=Number(
i.dataset.readers);r&&t.live.nameReaders(r,t.user).catch(()=>{})}),this.#s.onkeydown=i=>this.#u(i),this.#s.addEventListener(
"focusin",t.changed),this.#s.addEventListener("focusout",t.changed)}root;account;#e;#t;#i;#s;#n;#r=[];open(e,t,i=0){this.
account.open(e,t);let r=this.account.current;r?.timeline.markedUnread&&this.account.device.setMarkedUnread(e,!1),r?.openThread(
i),this.#i.jump(t),this.#e.render()}render(e){let{account:t,root:i}=this;G(g(i,"h3"),e.title);let r=!e.writable&&!e.timeline.
left&&!e.blocked&&"read-only";G(g(i,".presence"),[r,bf(e),gf(e)].filter(Boolean).join(" \xB7 ")),g(i,".mute").ariaPressed=
String(!!e.timeline.muted);let n=!!e.timeline.left;g(i,".members").hidden=!e.isGroup||n,g(i,".mute").hidden=n,g(i,".opti\
ons").hidden=n,g(i,".gone").hidden=!n,G(g(i,".gone p"),n?"You were removed from this group, or left it on another device\
.":""),g(i,".blocked").hidden=!e.blocked||n,this.#t.render(e),g(i,".lifetime").hidden=!e.lifetime,G(g(i,".lifetime span"),
e.lifetime?`Messages disappear after ${Qa(e.lifetime)}`:""),g(i,".jump").hidden=!e.timeline.unreadMentions||n,G(g(i,".ju\
mp .badge"),String(e.timeline.unreadMentions??""));let{typing:o}=t.live,a=o.length?`${o.join(", ")} ${o.length>1?"are":"\
is"} typing\u2026`:"";G(g(i,".typing"),a),this.#r=nu(e),this.#e.render();let d=au(e,this.#r,this.#o()?.dataset.key);this.#i.
render(e,this.#r,()=>re(this.#n,d))}#o(){return this.#n.querySelector(".message:focus-within")}#a(){(matchMedia("(pointe\
r: coarse)").matches?this.#s:this.#e).focus()}#d(e){this.account.current?.has(e)?this.#i.jump(e):this.open(this.account.
openId,e)}#l(e){let t=this.account.current,i=t.window?.messages.find(r=>u(r)===t.replies?.root);t.openThread(e),this.#i.
jump(u(i)),this.render(t)}#c(){let{id:e,nextMention:t,mainLine:i}=this.account.current.timeline;t&&(this.open(e,t),(!i||
i.nextMention===t)&&this.account.device.markMainRead(e,t))}async#h(e){let t=this.#r.find(({id:i})=>i===e?.dataset.id);!e||
!t||e.title||(e.title=await Ic(this.account,t,e.dataset.emoji).catch(()=>""))}#u(e){let t={ArrowUp:-1,ArrowDown:1}[e.key];
if(!t)return;e.preventDefault();let i=[...this.#n.querySelectorAll(".message")],r=this.#o();(r?i[i.indexOf(r)+t]:i.at(-1))?.
focus()}#f(e,t,i){let{device:r,openId:n}=this.account,o=this.#r.find(a=>a.id===t);switch(this.#e.focus(),e){case"Reply":
return o.root&&!this.account.current?.replies&&this.#l(o.root),this.#e.reply(o);case"Thread":return this.#l(o.root||o.seq);case"\
Edit":return this.#e.edit(o);case"Recall":case"Remove":return r.recall(n,o.seq);case"React":return Ua(this.account,o,i);case"\
Pick":return qc(a=>Ua(this.account,o,a));case"Retry":return r.retry(n,t);case"Discard":return r.discard(n,t)}}};function gf({
timeline:{muted:s,mutedUntilMillis:e}}){return!s||!e?"":"muted until "+new Date(e).toLocaleString([],{weekday:"short",hour:"\
numeric",minute:"2-digit"})}function bf({account:s,others:e,members:t,isGroup:i,timeline:r}){if(r.left||i&&t.length===0)
return"";let n=e.some(d=>s.live.online.has(d)),o=e.filter(d=>s.live.online.get(d)).length,a=t.length===1?"1 member":`${t.
length} members`;return i?n?`${a}, ${o+1} online`:a:n?o?"online":"offline":""}var yf={connecting:"Connecting",online:"Online",offline:"Offline",stopped:"Stopped",failed:"Failed"},Ro=class{constructor(e,t,i){
this.seat=e;this.showBadge=i;this.#t=new go(e.device);let r=`${e.user}\u2019s ${e.device.split("-")[0]}`;this.element.ariaLabel=
this.#r("h2").textContent=r;let n=this.#r(".network");n.onchange=()=>Vc(e.device,!n.checked),this.#r(".sign-out").onclick=
()=>this.#c(),this.#o(t).catch(o=>G(this.#r(".trouble"),Bs(o)))}seat;showBadge;element=Nt("device");#e;#t;#i;#s=!1;#n=0;followSwitch(){
this.#r(".notify").ariaPressed=String(!!this.#i?.on);let e=Ba(this.seat.device);this.#r(".network").checked=!e,!(!this.#e||
e===this.#s)&&(this.#s=e,G(this.#r(".trouble"),""),this.#e.account.device.setOnline(!e))}get badge(){return this.#e?.account.
badge??0}changed=()=>{this.showBadge(),this.#n||=requestAnimationFrame(()=>{this.#n=0,this.#l()})};show(e){sessionStorage.
setItem(this.seat.device,e),this.#e?.thread.open(e,0),this.element.scrollIntoView()}close(){this.element.remove(),sessionStorage.
removeItem(this.seat.device),this.#t.clear(),this.#e?.account.device.close()}#r(e){return g(this.element,e)}async#o(e){let{
user:t,device:i}=this.seat;this.seat.credentials||(this.seat.credentials=await so(t,i),Ji(this.seat));let{principal:r,session:n}=this.
seat.credentials,o=new Us(n);this.#s=Ba(i);let a=await xa({user:r,device:i,token:o.token,appVersion:"chat",maxBehind:1e3,
withoutPushes:!0,dial:e,offline:this.#s,onEvent:h=>this.#d(h)}),d=new po(r,a,o,this.#t,this.changed),l=new Po(this.#r(".\
thread"),d),c=new xo(this.#r(".side"),d,(...h)=>l.open(...h));this.#e={account:d,sidebar:c,thread:l},this.#r(".new").onclick=
()=>Fc(d,h=>l.open(h,0)),this.#r(".members").onclick=()=>Uc(d.current),this.#r(".back").onclick=()=>{let h=d.openId;d.open(
""),this.#l(),c.focus(h)},d.open(sessionStorage.getItem(i)??""),this.#a(new yo(i,o)),this.followSwitch()}async#a(e){if(this.#i=
e,!await e.arePossible().catch(()=>!1))return;let[t,i]=[this.#r(".notify"),this.#r(".trouble")],r=n=>G(i,Bs(n));t.hidden=
!1,t.onclick=()=>{G(i,""),(e.on?e.turnOff():e.turnOn()).catch(r)},await e.renew().catch(r)}#d(e){let t=this.#e?.account;
if(t?.take(e),e.kind==="history_changed"&&G(this.#r(".trouble"),"The cluster was restored or replaced. This device now f\
ollows its history."),e.kind==="refused"&&["OUTDATED","INHERITED"].includes(e.reason)){let o=t?.conversations.find(a=>a.
id===e.timeline)?.title??"your settings";G(this.#r(".trouble"),`Your change to ${o} was dropped, because something else \
changed first.`)}if(e.kind!=="arrived"||e.timeline!==t?.openId||e.new.type!=="text"||t.blocks.includes(C(e.new.sender)))
return;let[i,r]=[this.#r(".announcer"),$(e.new.sender)],n={"data-in":e.timeline,"data-at":e.new.seq_id};r!==t.user&&i.append(
b("span",n,`${r}: ${_t(e.new)} `)),i.childElementCount>10&&i.firstElementChild.remove()}#l(){if(!this.#e||!this.element.
isConnected)return;let{account:e,sidebar:t,thread:i}=this.#e,{status:r,outbox:n,current:o}=e,a=r?.phase??"connecting";this.
element.dataset.phase=a;let d=a!=="online"&&n.length?` \xB7 ${n.length} to send`:"",l=a==="online"&&!r?.clusterAvailable,
c=a==="online"&&!r?.caughtUp?"Updating\u2026":yf[a]+d;if(G(this.#r(".phase"),l?"Waiting for the cluster":c),(a==="failed"||
a==="stopped")&&r?.error&&G(this.#r(".trouble"),Bs(r.error)),a!=="failed"){for(let p of[".new",".members"])this.#r(p).disabled=
this.#s;this.element.classList.toggle("open",!!o),sessionStorage.setItem(this.seat.device,e.openId);for(let p of this.#r(
".announcer").querySelectorAll("span"))(p.dataset.in!==o?.id||o?.lacksText(Number(p.dataset.at)))&&p.remove();e.watch(),
t.render(),o&&i.render(o)}}async#c(){let e=this.#e?.account;if((e?.outbox.length||!this.#t.isEmpty)&&!confirm("Sign out,\
 and lose the drafts and messages that this device has not sent?"))return;let{user:i,device:r,credentials:n}=this.seat;this.#i?.
on&&await this.#i.turnOff().catch(console.warn),await e?.device.setOnline(!1).catch(()=>{});try{n&&await new Us(n.session).
signOut(r)}catch{if(!confirm("The server cannot be reached, so the session cannot be ended. Wipe this device anyway?"))return e?.
device.setOnline(!this.#s)}await e?.device.logout().catch(()=>{}),indexedDB.deleteDatabase(`tidemark/${n?.principal??i}#${r}`),
$c(r)}};var fu=await kc(),vf=()=>new URLSearchParams(location.search).has("sse")?Da(fu.map(s=>s.replace(/^ws/,"http"))):Oa(fu),Ie=new Map,
ke=g(document,"#sign-in"),Ya=g(document,"#add"),pu=document.title;function gu(){let e=[...new Map([...Ie.values()].reverse().
map(i=>[i.seat.user,i.badge])).values()].reduce((i,r)=>i+r,0),t=e?`(${e}) ${pu}`:pu;document.title!==t&&(document.title=
t)}function Do(s){ke.hidden=!s&&Ie.size>0,Ya.hidden=!ke.hidden,g(ke,"#three").hidden=Ie.size>0,g(ke,"#cancel").hidden=Ie.
size===0,ke.hidden||g(ke,"input").focus()}async function bu(...s){for(let e of s){let t=Gc();Ji({user:e,device:t,credentials:await so(
e,t)})}ke.reset(),Do(!1)}Ya.onclick=()=>Do(!0);g(ke,"#cancel").onclick=()=>{Do(!1),Ya.focus()};g(ke,"#three").onclick=()=>Ws(
ke,()=>bu("histo","ronin","sydney"));oo(ke,async s=>{await bu(s("user")),g(ke.previousElementSibling,".network").focus()});
Hc(()=>{let s=ze();for(let[e,t]of Ie)s.some(i=>i.device===e)||(t.close(),Ie.delete(e));for(let e of s){if(!Ie.has(e.device)){
let t=new Ro(e,vf(),gu);Ie.set(e.device,t),ke.before(t.element)}Ie.get(e.device).followSwitch()}gu(),Do(!1)});Kc((s,e)=>Ie.
get(s)?.show(e));document.addEventListener("visibilitychange",()=>Ie.forEach(s=>s.changed()));addEventListener("storage",
()=>Ie.forEach(s=>s.changed()));addEventListener("unhandledrejection",s=>{s.reason instanceof M&&s.reason.reason==="CLOS\
ED"&&s.preventDefault()});
/*! The bundle includes morphdom: Copyright (c) Patrick Steele-Idem, MIT license. */
